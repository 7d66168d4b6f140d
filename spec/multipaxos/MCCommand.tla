----------------------------- MODULE MCCommand ------------------------------
\* A leader has one command chosen.
EXTENDS MultiPaxos

MCSession == <<1>>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
