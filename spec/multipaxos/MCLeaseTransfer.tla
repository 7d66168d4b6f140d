--------------------------- MODULE MCLeaseTransfer --------------------------
\* A leader renews its lease and hands over.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
