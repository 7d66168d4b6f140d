----------------------------- MODULE MCQuietRead ----------------------------
\* 2 nodes go quiet, and a read at the follower wakes them; all timers; prompt.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
