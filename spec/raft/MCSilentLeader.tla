--------------------------- MODULE MCSilentLeader ---------------------------
\* Two candidates, and leaders that are silent.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
