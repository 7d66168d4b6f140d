----------------------------- MODULE MCLeaseEnds ----------------------------
\* A lease runs out while clocks drift, and the other node leads.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
