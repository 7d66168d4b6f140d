---------------------------- MODULE MCHeartbeats ----------------------------
\* One command at two nodes, with heartbeats: what is lost is sent again.
EXTENDS Raft

MCSession == <<1>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
