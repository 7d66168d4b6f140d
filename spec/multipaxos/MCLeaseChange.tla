---------------------------- MODULE MCLeaseChange ---------------------------
\* A leader with a lease is asked to read, and removes itself.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == <<[voters |-> {2}, members |-> {2}, phase2 |-> 0]>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
