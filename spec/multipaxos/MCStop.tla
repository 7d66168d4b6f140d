------------------------------- MODULE MCStop -------------------------------
\* A node that has missed its removal leads, finds the roster, and has a vote after it.
EXTENDS MultiPaxos

Without2 == [NoRoster EXCEPT !.index = 1, !.voters = {1}, !.members = {1}, !.outgoing = {1, 2}, !.seats = {1, 2} \X {0}, !.retired = {2}]
Roster == [NoVote EXCEPT !.ballot = Ballot(1, 1), !.roster = Without2]
MCSession == << >>
MCChanges == << >>
MCDisk == <<Disk(Ballot(1, 1), 1, <<Roster>>), Disk(Ballot(1, 1), 0, <<Roster, Vote(Ballot(1, 1), Ballot(1, 1))>>)>>
MCCommitted == <<0>>
=============================================================================
