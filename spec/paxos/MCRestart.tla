------------------------------ MODULE MCRestart ------------------------------
\* A proposer that begins again, and a crash of any node.
EXTENDS Synod

MCPhase1Quorums == {{1}}
MCPhase2Quorums == {{1}}
MCHome == <<2, 2>>
=============================================================================
