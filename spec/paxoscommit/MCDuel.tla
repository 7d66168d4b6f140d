------------------------------- MODULE MCDuel -------------------------------
\* Two leaders outbid each other.
EXTENDS PaxosCommitProperties

MCScope == <<{1}>>
MCCut == {}
=============================================================================
