--------------------------- MODULE MCLateTransfer ---------------------------
\* The target of a transfer restarts in the next term, and then receives the request again; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
MCSides == <<{1, 2}, {}, {}>>
=============================================================================
