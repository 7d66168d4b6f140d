---------------------------- MODULE MCImageCrash ----------------------------
\* Either node crashes during a transfer.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(1, 1, "put", 2)>>
MCLinks == {<<1, 2>>, <<2, 1>>}
MCGossips == {<<2, 1>>}
=============================================================================
