----------------------------- MODULE MCHighest ------------------------------
\* A proposer finds different votes for a slot, of which the highest is chosen.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> IF i = 1 THEN Disk(Ballot(1, 1), 0, <<Vote(Ballot(1, 1), Ballot(1, 1))>>) ELSE Disk(Ballot(2, 2), IF i = 3 THEN 1 ELSE 0, <<Vote(Ballot(2, 2), Ballot(2, 2))>>)]
MCCommitted == <<0>>
=============================================================================
