---------------------------- MODULE MCThreeStops ----------------------------
\* Faults during two recoveries in a row.
EXTENDS WAL
=============================================================================
