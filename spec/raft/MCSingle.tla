------------------------------ MODULE MCSingle ------------------------------
\* A single node, which crashes.
EXTENDS Raft

MCSession == <<1, 2>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
