----------------------------- MODULE MCLiveness -----------------------------
\* One transaction, and the fairness under which all transactions end.
EXTENDS TwoPhaseCommit

MCScope == <<{1, 2}>>
=============================================================================
