------------------------------- MODULE MCSwap -------------------------------
\* Members {1, 2} become {2, 3}; node 2 campaigns at any time; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == <<EmptyDisk, EmptyDisk, Disk(1, None, << >>)>>
MCCommitted == << >>
MCSides == <<{1, 2, 3}, {2, 3}>>
MCChanges == {Cluster({2, 3}, {}, {})}
MCFirst == Cluster({1, 2}, {}, {})
=============================================================================
