--------------------------- MODULE MCCommandCrash ---------------------------
\* One command at three nodes, of which one crashes.
EXTENDS Raft

MCSession == <<1>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
