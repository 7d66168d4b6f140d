------------------------------- MODULE MCHold -------------------------------
\* Four writes arrive in any order, and two of them can be held.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(1, 1, "put", 2), Op(1, 1, "put", 1), Op(1, 1, "put", 2)>>
MCLinks == {<<1, 2>>, <<2, 1>>}
MCGossips == {}
=============================================================================
