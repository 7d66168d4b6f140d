------------------------- MODULE MCTwoTransactions --------------------------
\* Two transactions that share their one participant, and its log.
EXTENDS TwoPhaseCommit

MCScope == <<{1}, {1}>>
=============================================================================
