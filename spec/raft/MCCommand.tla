----------------------------- MODULE MCCommand ------------------------------
\* One command at three nodes.
EXTENDS Raft

MCSession == <<1>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
