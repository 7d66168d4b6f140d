-------------------------- MODULE MCForwardedRead ---------------------------
\* A read at a follower.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
