------------------------------- MODULE MCLost -------------------------------
\* One of three voters has lost its storage with a vote for what is chosen, and gets a seat again.
EXTENDS MultiPaxos

MCSession == << >>
MCChanges == << >>
MCDisk == <<Disk(Ballot(1, 2), 0, << >>), Disk(Ballot(1, 2), 0, <<Vote(Ballot(1, 2), Ballot(1, 2))>>), EmptyDisk>>
MCCommitted == <<0>>
=============================================================================
