--------------------------- MODULE MCTwoAttempts ----------------------------
\* Either of two nodes leads, and a command is proposed twice.
EXTENDS MultiPaxos

MCSession == <<1>>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
