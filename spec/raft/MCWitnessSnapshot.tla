-------------------------- MODULE MCWitnessSnapshot -------------------------
\* 2 voters and a witness; the leader takes snapshots; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
MCFirst == Cluster({1, 2}, {}, {3})
=============================================================================
