---------------------------- MODULE MCChangeCrash ---------------------------
\* A voter is added, with flexible quorums, and either node crashes.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == <<[voters |-> {1, 2}, members |-> {1, 2}, phase2 |-> 1]>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
