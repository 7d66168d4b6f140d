--------------------------- MODULE MCMissedChange ---------------------------
\* A node that has missed a change leads, and hears of a slot that the next voters have chosen.
EXTENDS MultiPaxos

Without2 == [NoRoster EXCEPT !.index = 1, !.voters = {1}, !.members = {1}, !.outgoing = {1, 2}, !.seats = {1, 2} \X {0}, !.retired = {2}]
Roster == [NoVote EXCEPT !.ballot = Ballot(1, 1), !.roster = Without2]
MCSession == << >>
MCChanges == << >>
MCDisk == <<Disk(Ballot(2, 1), 2, <<Roster, Vote(Ballot(2, 1), None)>>), Disk(Ballot(1, 1), 0, <<Roster>>)>>
MCCommitted == <<0, 0>>
=============================================================================
