---------------------------- MODULE MCFiveNodes -----------------------------
\* The coordinator and an acceptor die for ever, each at any moment.  The acceptors are alike.
EXTENDS PaxosCommit

MCScope == <<{2}>>
MCCut == {}
=============================================================================
