----------------------------- MODULE MCStepDown -----------------------------
\* A leader that no quorum answers steps down.
EXTENDS MultiPaxos

MCSession == <<1>>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
