--------------------------- MODULE MCCheckQuorum ----------------------------
\* Pre-vote and check-quorum together, with leaders that are silent or without a quorum.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
