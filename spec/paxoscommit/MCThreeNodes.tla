---------------------------- MODULE MCThreeNodes ----------------------------
\* Three acceptors, of which one is the coordinator and dies for ever.
EXTENDS PaxosCommit

MCScope == <<{3}>>
MCCut == {}
=============================================================================
