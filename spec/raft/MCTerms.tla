------------------------------ MODULE MCTerms -------------------------------
\* One candidate in two terms, and a crash of a voter.
EXTENDS Raft

MCSession == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
