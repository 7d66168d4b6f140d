------------------------------ MODULE MCCrash -------------------------------
\* Either node crashes at any moment, also while it writes.
EXTENDS PaxosCommitProperties

MCScope == <<{2}>>
MCCut == {}
=============================================================================
