------------------------------ MODULE MCReplace -----------------------------
\* A node joins, and the only voter removes itself.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == <<[voters |-> {2}, members |-> {2}, phase2 |-> 0]>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
