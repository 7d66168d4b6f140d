---------------------------- MODULE MCLeaseCrash ----------------------------
\* A node that has granted a lease crashes.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
