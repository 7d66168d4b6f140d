------------------------- MODULE MCRegisterLateJoin -------------------------
\* Node 1 is a quorum by itself, may move the register to itself, and deletes it.  Node 2 joins at any time, also after a restart.
EXTENDS Register

MCPhase1Quorums == {{1}}
MCPhase2Quorums == {{1}}
MCFirst == System({1, 2}, {{1}}, {{1}})
MCMoves == << <<System({1}, {{1}}, {{1}})>>, << >> >>
MCRemembers == TRUE
MCLate == {2}
MCRetrying == {}
=============================================================================
