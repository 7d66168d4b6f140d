----------------------------- MODULE MCHandOver -----------------------------
\* The only voter is replaced while a command is proposed, and both nodes want to lead.
EXTENDS MultiPaxos

MCSession == <<1>>
MCChanges == <<[voters |-> {2}, members |-> {2}, phase2 |-> 0]>>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
