---------------------------- MODULE MCTwoChanges ----------------------------
\* A node is added and removed, or the second change replaces the first.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == <<[voters |-> {1, 2}, members |-> {1, 2}, phase2 |-> 0], [voters |-> {1}, members |-> {1}, phase2 |-> 0]>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
