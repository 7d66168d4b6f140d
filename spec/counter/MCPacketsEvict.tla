--------------------------- MODULE MCPacketsEvict ---------------------------
\* A node evicts its only peer, which keeps running, and may crash while it writes.
EXTENDS NamedPackets

MCChanges == {<<1, 2, Evicted>>}
=============================================================================
