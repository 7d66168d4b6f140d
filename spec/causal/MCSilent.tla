------------------------------ MODULE MCSilent ------------------------------
\* Node 1 writes twice, may suspect node 2 at any time, and may crash.  Node 2 catches up from the log or by an image.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(1, 1, "put", 2)>>
MCLinks == {<<1, 2>>, <<2, 1>>}
MCGossips == {<<2, 1>>}
MCWatched == {<<1, 2>>}
=============================================================================
