-------------------------- MODULE MCTwoCandidates ---------------------------
\* Check-quorum with two candidates and leaders that are silent.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
