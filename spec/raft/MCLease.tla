------------------------------- MODULE MCLease ------------------------------
\* Node 2 is elected behind the back of node 1; lease 1, drift 2, clocks to 3 and 1 apart; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == <<EmptyDisk, Disk(1, 1, << >>), Disk(2, 2, << >>)>>
MCCommitted == << >>
MCSides == <<{1, 2}, {2, 3}>>
=============================================================================
