----------------------------- MODULE MCTransfer -----------------------------
\* A leader hands over to the other node, which hears it, and runs check-quorum.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
