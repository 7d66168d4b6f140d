----------------------------- MODULE MCRecovery -----------------------------
\* Both nodes take over and the acceptor forgets, through a crash.
EXTENDS PaxosCommit

MCScope == <<{2}>>
MCCut == {}
=============================================================================
