---------------------------- MODULE MCOnePromise -----------------------------
\* Two proposers, where one acceptor is enough in phase 1, and both are needed in phase 2.
EXTENDS Synod

MCPhase1Quorums == {{1}, {2}}
MCPhase2Quorums == {{1, 2}}
MCHome == <<3, 4>>
=============================================================================
