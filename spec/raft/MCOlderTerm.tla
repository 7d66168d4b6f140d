----------------------------- MODULE MCOlderTerm ----------------------------
\* Figure 8 with a follower whose log conflicts; node 3 is cut off.
EXTENDS Raft

MCSession == << >>
MCDisk == <<Disk(3, None, <<1, 2>>), Disk(3, None, <<1, 1, 1>>), Disk(3, 3, <<1, 3>>)>>
MCCommitted == <<[term |-> 1, value |-> NoOp, at |-> 1]>>
=============================================================================
