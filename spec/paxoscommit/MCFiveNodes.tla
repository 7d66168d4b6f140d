---------------------------- MODULE MCFiveNodes -----------------------------
\* The coordinator and an acceptor die for ever, each at any moment.  The acceptors are alike.
EXTENDS PaxosCommitProperties

MCScope == <<{2}>>
MCCut == {}
=============================================================================
