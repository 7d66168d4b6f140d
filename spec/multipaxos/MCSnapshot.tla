----------------------------- MODULE MCSnapshot -----------------------------
\* A follower needs a snapshot, and has a vote after it.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> IF i = 1 THEN [Disk(Ballot(1, 1), 2, << >>) EXCEPT !.base = 2, !.snapshot = [index |-> 2, handle |-> 1]] ELSE Disk(Ballot(1, 2), 0, <<NoVote, NoVote, Vote(Ballot(1, 2), Ballot(1, 2))>>)]
MCCommitted == <<0, 0>>
=============================================================================
