------------------------------- MODULE MCGap --------------------------------
\* A proposer finds votes after slots without any, one in each message.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> IF i = 2 THEN Disk(Ballot(1, 2), 0, <<NoVote, Vote(Ballot(1, 2), Ballot(1, 2)), NoVote, Vote(Ballot(1, 2), Ballot(1, 2))>>) ELSE EmptyDisk]
MCCommitted == << >>
=============================================================================
