----------------------------- MODULE MCPipeline -----------------------------
\* Two commands follow each other without waiting; some are lost.
EXTENDS MultiPaxos

MCSession == <<1, 2>>
MCChanges == << >>
MCDisk == [i \in Servers |-> EmptyDisk]
MCCommitted == << >>
=============================================================================
