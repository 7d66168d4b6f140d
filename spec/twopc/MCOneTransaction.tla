-------------------------- MODULE MCOneTransaction --------------------------
\* One transaction over two participants, with everything that may happen to it.
EXTENDS TwoPhaseCommit

MCScope == <<{1, 2}>>
=============================================================================
