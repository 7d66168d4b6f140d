----------------------------- MODULE MCOneCrash -----------------------------
\* Two participants, with one crash.
EXTENDS TwoPhaseCommit

MCScope == <<{1, 2}>>
=============================================================================
