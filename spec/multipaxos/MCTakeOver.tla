----------------------------- MODULE MCTakeOver -----------------------------
\* The leader hands over to the other node after a command, which that one may have to propose again.
EXTENDS MultiPaxos

MCSession == <<1>>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
