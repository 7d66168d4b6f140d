-------------------------- MODULE MCWitnessTakeOver -------------------------
\* 2 voters that are cut off from each other and a witness; 1 command; terms to 2; prompt.
EXTENDS Raft

MCSession == <<1>>
MCDisk == <<EmptyDisk, Disk(1, 2, << >>), EmptyDisk>>
MCCommitted == << >>
MCSides == <<{1, 3}, {2, 3}>>
MCFirst == Cluster({1, 2}, {}, {3})
=============================================================================
