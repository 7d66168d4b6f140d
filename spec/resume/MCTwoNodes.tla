----------------------------- MODULE MCTwoNodes -----------------------------
\* One node restores the snapshot of the other.
EXTENDS Resume
=============================================================================
