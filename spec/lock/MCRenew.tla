------------------------------ MODULE MCRenew -------------------------------
\* Leases and clocks: the second model to run, after LockRules.tla.  Each of two
\* clients asks for the lock twice, so the holder can renew its session once.
\* Time runs for two ticks, which is long enough for a session to expire.
EXTENDS Lock

MCGets == <<2, 2>>
=============================================================================
