------------------------ MODULE MCLivenessForgetting ------------------------
\* The bounds of MCForgetting, under fairness.
EXTENDS PaxosCommit

MCScope == <<{2}>>
MCCut == {}
=============================================================================
