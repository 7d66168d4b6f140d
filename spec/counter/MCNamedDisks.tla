---------------------------- MODULE MCNamedDisks ----------------------------
\* A node restarts three times, on its disk or an old copy.
EXTENDS Named

MCChanges == {}
=============================================================================
