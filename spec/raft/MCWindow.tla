------------------------------ MODULE MCWindow ------------------------------
\* Two commands at two nodes, and room for one entry on its way.
EXTENDS Raft

MCSession == <<1, 2>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
