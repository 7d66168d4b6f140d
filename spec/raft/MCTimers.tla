------------------------------ MODULE MCTimers ------------------------------
\* 2 nodes with pre-vote and check-quorum, all timers; the candidate has missed a term; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == <<EmptyDisk, Disk(1, None, << >>)>>
MCCommitted == << >>
=============================================================================
