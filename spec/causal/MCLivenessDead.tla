--------------------------- MODULE MCLivenessDead ---------------------------
\* Node 1 writes and dies, and in the end the others show the same.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1)>>
MCLinks == {<<1, 2>>, <<1, 3>>, <<2, 3>>, <<3, 2>>}
MCGossips == {<<2, 3>>, <<3, 2>>}
=============================================================================
