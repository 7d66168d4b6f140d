-------------------------- MODULE MCRepeatedCommit --------------------------
\* A client that asks to commit again, at any moment: before, while and after its transaction ends, and after crashes.
EXTENDS TwoPhaseCommit

MCScope == <<{1}>>
=============================================================================
