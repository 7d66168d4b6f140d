--------------------------- MODULE MCHintLiveness ---------------------------
\* In the end the owner has what a stand-in has written.
EXTENDS MCStandIn
=============================================================================
