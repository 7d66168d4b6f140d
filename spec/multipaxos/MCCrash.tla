------------------------------ MODULE MCCrash -------------------------------
\* A follower crashes.
EXTENDS MultiPaxos

MCSession == <<1>>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
