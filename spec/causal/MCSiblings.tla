----------------------------- MODULE MCSiblings -----------------------------
\* Two sessions write one key. One of them then replaces what it reads.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(2, 2, "put", 1), Op(2, 1, "read", 1), Op(2, 2, "update", 1)>>
MCLinks == {<<1, 2>>, <<2, 1>>}
MCGossips == {}
=============================================================================
