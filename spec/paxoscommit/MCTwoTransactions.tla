------------------------- MODULE MCTwoTransactions --------------------------
\* Two transactions, their names and their horizon, through a crash.
EXTENDS PaxosCommitProperties

MCScope == <<{1}, {1}>>
MCCut == {}
=============================================================================
