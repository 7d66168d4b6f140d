------------------------------ MODULE MCSingle ------------------------------
\* One node, which crashes.
EXTENDS MultiPaxos

MCSession == <<1, 1>>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
