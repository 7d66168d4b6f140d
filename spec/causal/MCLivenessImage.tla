--------------------------- MODULE MCLivenessImage --------------------------
\* Node 1 dies while node 3 may fetch its image, and in the end node 3 shows all that node 2 does.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(1, 1, "put", 2)>>
MCLinks == {<<1, 2>>, <<1, 3>>, <<3, 1>>, <<2, 3>>, <<3, 2>>}
MCGossips == {<<3, 1>>, <<3, 2>>}
=============================================================================
