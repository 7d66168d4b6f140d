---------------------------- MODULE MCTwoClients ----------------------------
\* Two transactions at one participant, without crashes.
EXTENDS TwoPhaseCommit

MCScope == <<{1}, {1}>>
=============================================================================
