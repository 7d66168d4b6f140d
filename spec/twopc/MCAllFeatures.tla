--------------------------- MODULE MCAllFeatures ----------------------------
\* Two participants and all that branches and clients may do, without crashes.
EXTENDS TwoPhaseCommit

MCScope == <<{1, 2}>>
=============================================================================
