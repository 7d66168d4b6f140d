----------------------------- MODULE MCSnapshots ----------------------------
\* The host leads a term, and then gets the next leader's snapshot.
EXTENDS Stores
=============================================================================
