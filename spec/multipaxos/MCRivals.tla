------------------------------ MODULE MCRivals ------------------------------
\* Two nodes lead, and are cut off from each other.  One has an entry chosen, the other is asked to read.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == [i \in Servers |-> IF i = 2 THEN Disk(Ballot(1, 2), 0, <<Vote(Ballot(1, 2), Ballot(1, 2))>>) ELSE Disk(Ballot(1, 2), 0, << >>)]
MCCommitted == << >>
=============================================================================
