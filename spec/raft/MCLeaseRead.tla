----------------------------- MODULE MCLeaseRead ----------------------------
\* 2 nodes, 1 read at the follower; lease 2, clocks to 2 and 1 apart; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
