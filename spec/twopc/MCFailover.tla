----------------------------- MODULE MCFailover -----------------------------
\* The resources switch over, fail over and lose branches, and the log is restored.
EXTENDS Recovery
=============================================================================
