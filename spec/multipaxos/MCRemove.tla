------------------------------ MODULE MCRemove ------------------------------
\* A voter is removed, and is told so.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == <<[voters |-> {1}, members |-> {1}, phase2 |-> 0]>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
