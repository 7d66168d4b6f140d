------------------------------- MODULE MCImage ------------------------------
\* There is no log, so node 3 needs images, and may give up on them.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(1, 1, "put", 2)>>
MCLinks == {<<1, 2>>, <<2, 3>>, <<3, 2>>}
MCGossips == {<<3, 2>>}
=============================================================================
