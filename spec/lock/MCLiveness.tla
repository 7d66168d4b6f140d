---------------------------- MODULE MCLiveness -----------------------------
\* Client 1 gives the lock back, and client 2 gets it.
EXTENDS Lock

MCGets == <<1, 1>>
=============================================================================
