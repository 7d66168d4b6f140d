---------------------------- MODULE MCRestoreThree --------------------------
\* MCRestore with three resources.
EXTENDS Recovery
=============================================================================
