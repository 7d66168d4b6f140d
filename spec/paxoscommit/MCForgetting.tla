---------------------------- MODULE MCForgetting ----------------------------
\* The acceptor forgets while a participant takes over and a client asks.
EXTENDS PaxosCommit

MCScope == <<{2}>>
MCCut == {}
=============================================================================
