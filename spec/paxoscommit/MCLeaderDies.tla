---------------------------- MODULE MCLeaderDies ----------------------------
\* The coordinator dies for ever, and one of three acceptors is never heard of.
EXTENDS PaxosCommit

MCScope == <<{2}>>
MCCut == {<<1, 4>>, <<2, 4>>}
=============================================================================
