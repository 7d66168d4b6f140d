------------------------------- MODULE MCRead -------------------------------
\* A read at either node.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
