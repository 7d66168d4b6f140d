------------------------------- MODULE MCRelay ------------------------------
\* Node 1 dies, and node 3 gets its writes from node 2.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(1, 2, "put", 2)>>
MCLinks == {<<1, 2>>, <<2, 3>>, <<3, 2>>}
MCGossips == {<<3, 2>>}
=============================================================================
