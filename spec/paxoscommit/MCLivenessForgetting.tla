------------------------ MODULE MCLivenessForgetting ------------------------
\* The bounds of MCForgetting, under fairness.
EXTENDS PaxosCommitProperties

MCScope == <<{2}>>
MCCut == {}
=============================================================================
