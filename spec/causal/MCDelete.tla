------------------------------ MODULE MCDelete ------------------------------
\* A value is deleted, and an image is all that tells of it.
EXTENDS Causal

MCOps == <<Op(1, 2, "put", 1), Op(1, 1, "read", 1), Op(1, 1, "delete", 1), Op(2, 2, "put", 1)>>
MCLinks == {<<1, 2>>, <<2, 1>>}
MCGossips == {<<2, 1>>}
=============================================================================
