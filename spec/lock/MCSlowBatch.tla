----------------------------- MODULE MCSlowBatch ----------------------------
\* One session, whose batches take time to commit.
EXTENDS Renewal
=============================================================================
