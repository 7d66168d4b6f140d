----------------------------- MODULE MCLostDisk ------------------------------
\* Two proposers, and an acceptor that may lose its disk.
EXTENDS Synod

MCPhase1Quorums == {{1, 2}}
MCPhase2Quorums == {{1}, {2}}
MCHome == <<3, 4>>
=============================================================================
