----------------------------- MODULE MCTwoReads -----------------------------
\* Two reads, each in a round of its own.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
