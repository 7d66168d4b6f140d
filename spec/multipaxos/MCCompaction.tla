---------------------------- MODULE MCCompaction ----------------------------
\* Both applications take snapshots.
EXTENDS MultiPaxos

MCSession == <<1>>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
