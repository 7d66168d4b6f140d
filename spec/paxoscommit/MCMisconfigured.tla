--------------------------- MODULE MCMisconfigured ---------------------------
\* The participant is configured as the only acceptor.  If it took the messages of the others, it would decide by itself.
EXTENDS PaxosCommit

MCScope == <<{3}>>
MCCut == {}
MCConfigured == <<Acceptors, Acceptors, {3}>>
=============================================================================
