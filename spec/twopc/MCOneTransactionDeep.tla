------------------------ MODULE MCOneTransactionDeep ------------------------
\* One transaction over two participants, with everything that may happen to it and two crashes.
EXTENDS TwoPhaseCommit

MCScope == <<{1, 2}>>
=============================================================================
