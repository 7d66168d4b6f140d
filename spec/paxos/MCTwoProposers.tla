--------------------------- MODULE MCTwoProposers ----------------------------
\* Two proposers, and a crash of any node.
EXTENDS Synod

MCPhase1Quorums == {{1, 2}}
MCPhase2Quorums == {{1}, {2}}
MCHome == <<3, 4>>
=============================================================================
