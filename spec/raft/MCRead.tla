------------------------------- MODULE MCRead -------------------------------
\* A read at the leader.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
