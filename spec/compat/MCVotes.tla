------------------------------- MODULE MCVotes ------------------------------
\* Any server campaigns in two terms, and the host's log is overwritten.
EXTENDS Stores
=============================================================================
