------------------------------ MODULE MCCrash -------------------------------
\* Either node crashes at any moment, also while it writes.
EXTENDS PaxosCommit

MCScope == <<{2}>>
MCCut == {}
=============================================================================
