------------------------------ MODULE MCRefused -----------------------------
\* The host campaigns while a snapshot arrives, and its core refuses that.
EXTENDS Stores
=============================================================================
