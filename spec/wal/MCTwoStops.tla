----------------------------- MODULE MCTwoStops -----------------------------
\* Faults during recovery, and writes after it.
EXTENDS WAL
=============================================================================
