------------------------------ MODULE MCReject ------------------------------
\* A leader is told of a higher ballot.
EXTENDS MultiPaxos

MCSession == <<1>>
MCChanges == << >>
MCDisk == [i \in Servers |-> IF i = 2 THEN Disk(Ballot(1, 2), 0, << >>) ELSE EmptyDisk]
MCCommitted == << >>
=============================================================================
