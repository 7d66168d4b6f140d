------------------------------- MODULE MCBatch ------------------------------
\* Messages have two updates, and the log loses the oldest of three.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(2, 1, "put", 2), Op(1, 1, "put", 3)>>
MCLinks == {<<1, 2>>, <<2, 1>>}
MCGossips == {<<2, 1>>}
=============================================================================
