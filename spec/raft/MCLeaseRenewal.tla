--------------------------- MODULE MCLeaseRenewal ---------------------------
\* 1 node, 2 reads, heartbeats; lease 3, clock to 4; 1 crash.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
