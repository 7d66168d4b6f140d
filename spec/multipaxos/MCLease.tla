------------------------------- MODULE MCLease ------------------------------
\* A leader is asked to read, with a lease and without.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
