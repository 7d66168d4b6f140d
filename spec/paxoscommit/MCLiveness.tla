----------------------------- MODULE MCLiveness -----------------------------
\* The bounds of MCLeaderDies, under fairness.
EXTENDS PaxosCommit

MCScope == <<{2}>>
MCCut == {<<1, 4>>, <<2, 4>>}
=============================================================================
