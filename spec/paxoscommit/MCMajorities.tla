---------------------------- MODULE MCMajorities ----------------------------
\* Ballot 0 and a second leader hear of different majorities of three acceptors.
EXTENDS PaxosCommit

MCScope == <<{1}>>
MCCut == {<<3, 1>>}
=============================================================================
