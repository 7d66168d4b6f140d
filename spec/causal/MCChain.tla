------------------------------- MODULE MCChain ------------------------------
\* A write depends on one of another node, and overtakes it.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(1, 2, "put", 2), Op(2, 3, "read", 2), Op(2, 3, "read", 1)>>
MCLinks == {<<1, 2>>, <<1, 3>>, <<2, 1>>, <<2, 3>>, <<3, 1>>, <<3, 2>>}
MCGossips == {}
=============================================================================
