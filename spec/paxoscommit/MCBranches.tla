----------------------------- MODULE MCBranches -----------------------------
\* Two participants that may only read, give up and forget.
EXTENDS PaxosCommit

MCScope == <<{1, 2}>>
MCCut == {}
=============================================================================
