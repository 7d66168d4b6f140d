------------------------------ MODULE MCRepair ------------------------------
\* Node 3 elects the leader, and loses its storage; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == <<EmptyDisk, Disk(1, 2, << >>), EmptyDisk>>
MCCommitted == << >>
=============================================================================
