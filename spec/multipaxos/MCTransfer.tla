----------------------------- MODULE MCTransfer -----------------------------
\* A leader hands over to the other node.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
