------------------------------- MODULE MCCrash ------------------------------
\* Two writes share a batch, and their node crashes.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(2, 1, "put", 1), Op(1, 2, "read", 1)>>
MCLinks == {<<1, 2>>, <<2, 1>>}
MCGossips == {<<2, 1>>}
=============================================================================
