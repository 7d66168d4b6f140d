---------------------------- MODULE MCFailedRead ----------------------------
\* A read at a leader that steps down without a quorum.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
