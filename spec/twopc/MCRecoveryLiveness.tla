------------------------- MODULE MCRecoveryLiveness -------------------------
\* Recovery finishes the transaction without its owner.
EXTENDS Recovery
=============================================================================
