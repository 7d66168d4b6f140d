-------------------------- MODULE MCLeaveLiveness ---------------------------
\* In the end the new owner has the value, and the old one has not.
EXTENDS MCLeave
=============================================================================
