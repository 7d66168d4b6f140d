------------------------------ MODULE MCRestore -----------------------------
\* The log is lost or restored, any number of times.
EXTENDS Recovery
=============================================================================
