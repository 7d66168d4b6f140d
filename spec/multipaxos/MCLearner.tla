------------------------------ MODULE MCLearner -----------------------------
\* A learner is added.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == <<[voters |-> {1}, members |-> {1, 2}, phase2 |-> 0]>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
