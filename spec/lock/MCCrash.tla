------------------------------ MODULE MCCrash -------------------------------
\* Client 1 gives the lock back, and client 2 may crash. It then says again that the first tick is over.
EXTENDS Lock

MCGets == <<1, 1>>
=============================================================================
