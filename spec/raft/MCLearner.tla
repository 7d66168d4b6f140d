------------------------------ MODULE MCLearner -----------------------------
\* A learner gets the members from a snapshot; it crashes once.
EXTENDS Raft

Grown == Configuration("final", Cluster({1}, {}, {}), Cluster({1}, {2}, {}), {})
MCSession == << >>
MCDisk == <<[Disk(1, None, << >>) EXCEPT !.log = <<MembersEntry(1, Grown)>>], Disk(1, None, << >>)>>
MCCommitted == <<[term |-> 1, value |-> NoOp, members |-> Grown, at |-> 1]>>
MCFirst == Cluster({1}, {}, {})
=============================================================================
