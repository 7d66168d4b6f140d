-------------------------- MODULE MCRepairElection --------------------------
\* Candidates 1 and 2 in one term; node 3 loses its storage; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
