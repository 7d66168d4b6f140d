----------------------------- MODULE MCBranches -----------------------------
\* Two participants that may only read, give up and forget.
EXTENDS PaxosCommitProperties

MCScope == <<{1, 2}>>
MCCut == {}
=============================================================================
