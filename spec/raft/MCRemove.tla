------------------------------ MODULE MCRemove ------------------------------
\* 2 nodes; the follower is removed or made a learner, and campaigns; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == <<EmptyDisk, Disk(1, None, << >>)>>
MCCommitted == << >>
MCSides == <<{1, 2}, {1, 2}>>
MCChanges == {Cluster({1}, {}, {}), Cluster({1}, {2}, {})}
=============================================================================
