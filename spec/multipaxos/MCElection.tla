----------------------------- MODULE MCElection -----------------------------
\* Two nodes want to lead, and forget silent leaders.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
