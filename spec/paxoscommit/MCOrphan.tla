------------------------------ MODULE MCOrphan ------------------------------
\* The coordinator loses a transaction in a crash, and its horizon passes a participant in doubt.
EXTENDS PaxosCommit

MCScope == <<{2}>>
MCCut == {}
=============================================================================
