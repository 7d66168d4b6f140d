------------------------------- MODULE MCBatch ------------------------------
\* Two sessions share batches, during an upgrade.
EXTENDS Renewal
=============================================================================
