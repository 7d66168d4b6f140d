----------------------------- MODULE MCMajority ------------------------------
\* Two proposers and three acceptors.
EXTENDS Synod

MCPhase1Quorums == {{1, 2}, {1, 3}, {2, 3}}
MCPhase2Quorums == {{1, 2}, {1, 3}, {2, 3}}
MCHome == <<4, 5>>
=============================================================================
