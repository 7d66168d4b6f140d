--------------------------- MODULE MCOvertaking ---------------------------
\* Two proposers that overtake each other.
EXTENDS Synod

MCPhase1Quorums == {{1}}
MCPhase2Quorums == {{1}}
MCHome == <<2, 3>>
=============================================================================
