-------------------------- MODULE MCTwoPhaseCommit --------------------------
\* Two transactions over three participants, while the coordinator crashes twice.
EXTENDS TwoPhaseCommit

MCScope == <<{1, 2}, {3}>>
=============================================================================
