-------------------------- MODULE MCThreeElection ---------------------------
\* Of three nodes, two want to lead.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
