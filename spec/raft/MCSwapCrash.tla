----------------------------- MODULE MCSwapCrash ----------------------------
\* Members {1, 2} become {2, 3}; all campaign; 1 crash of node 1; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == <<EmptyDisk, EmptyDisk, Disk(1, None, << >>)>>
MCCommitted == << >>
MCChanges == {Cluster({2, 3}, {}, {})}
MCFirst == Cluster({1, 2}, {}, {})
=============================================================================
