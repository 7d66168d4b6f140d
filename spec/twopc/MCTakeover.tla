----------------------------- MODULE MCTakeover -----------------------------
\* Two nodes take over from an owner that may still run.
EXTENDS Recovery
=============================================================================
