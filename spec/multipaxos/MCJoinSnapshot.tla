--------------------------- MODULE MCJoinSnapshot ---------------------------
\* A new voter gets its roster with a snapshot.
EXTENDS MultiPaxos

With2 == [NoRoster EXCEPT !.index = 1, !.voters = {1, 2}, !.members = {1, 2}, !.outgoing = {1}, !.seats = {<<1, 0>>, <<2, 1>>}]
MCSession == << >>
MCChanges == << >>
MCDisk == <<Add(Disk(Ballot(1, 1), 0, << >>), Installing([index |-> 1, handle |-> 1], With2)), EmptyDisk>>
MCCommitted == <<0>>
=============================================================================
