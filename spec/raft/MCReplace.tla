------------------------------ MODULE MCReplace -----------------------------
\* The only voter is replaced by a node with an empty disk: readmission, all phases, handing over.
EXTENDS Raft

MCSession == << >>
MCDisk == <<EmptyDisk, [EmptyDisk EXCEPT !.repair = 1]>>
MCCommitted == << >>
MCChanges == {Cluster({2}, {}, {})}
MCFirst == Cluster({1}, {}, {})
=============================================================================
