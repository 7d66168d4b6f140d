------------------------------ MODULE MCClocks ------------------------------
\* Client 1 is silent after it has got the lock, and client 2 waits for it.
EXTENDS Lock

MCGets == <<1, 2>>
=============================================================================
