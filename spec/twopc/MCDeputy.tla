------------------------------ MODULE MCDeputy ------------------------------
\* The first branch has no changes and can be forgotten, and the log is restored.
EXTENDS Recovery
=============================================================================
