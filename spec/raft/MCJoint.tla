------------------------------- MODULE MCJoint ------------------------------
\* 2 nodes restart in a joint configuration that only the old voter has; both campaign; terms to 3; 1 crash; prompt.
EXTENDS Raft

Phase(phase) == Configuration(phase, Cluster({1}, {}, {}), Cluster({2}, {}, {}), {})
With(phases) == [Disk(1, None, << >>) EXCEPT !.log = [k \in DOMAIN phases |-> MembersEntry(1, Phase(phases[k]))]]
MCSession == << >>
MCDisk == <<With(<<"catching up", "joint">>), With(<<"catching up">>)>>
MCCommitted == <<[term |-> 1, value |-> NoOp, members |-> Phase("catching up"), at |-> 1]>>
MCFirst == Cluster({1}, {}, {})
=============================================================================
