------------------------------- MODULE MCQuiet ------------------------------
\* 2 nodes go quiet, and the restart of the follower wakes them; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
