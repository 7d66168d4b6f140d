------------------------------- MODULE MCDuel -------------------------------
\* Two leaders outbid each other.
EXTENDS PaxosCommit

MCScope == <<{1}>>
MCCut == {}
=============================================================================
