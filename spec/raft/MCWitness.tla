------------------------------ MODULE MCWitness -----------------------------
\* 2 voters that are cut off from each other and a witness; 1 command; snapshots; prompt.
EXTENDS Raft

MCSession == <<1>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
MCFirst == Cluster({1, 2}, {}, {3})
=============================================================================
