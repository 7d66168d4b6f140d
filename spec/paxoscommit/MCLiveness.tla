----------------------------- MODULE MCLiveness -----------------------------
\* The bounds of MCLeaderDies, under fairness.
EXTENDS PaxosCommitProperties

MCScope == <<{2}>>
MCCut == {<<1, 4>>, <<2, 4>>}
=============================================================================
