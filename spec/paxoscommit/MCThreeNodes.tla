---------------------------- MODULE MCThreeNodes ----------------------------
\* Three acceptors, of which one is the coordinator and dies for ever.
EXTENDS PaxosCommitProperties

MCScope == <<{3}>>
MCCut == {}
=============================================================================
