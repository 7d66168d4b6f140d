------------------------- MODULE MCTwoTransactions --------------------------
\* Two transactions, their names and their horizon, through a crash.
EXTENDS PaxosCommit

MCScope == <<{1}, {1}>>
MCCut == {}
=============================================================================
