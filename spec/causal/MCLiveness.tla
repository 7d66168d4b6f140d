----------------------------- MODULE MCLiveness -----------------------------
\* Two nodes write one key, and in the end both show the same.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(2, 2, "put", 1)>>
MCLinks == {<<1, 2>>, <<2, 1>>}
MCGossips == {<<1, 2>>, <<2, 1>>}
=============================================================================
