------------------------------- MODULE MCBoth -------------------------------
\* Two nodes write one key and ask each other, with a log of one update and a crash.
EXTENDS Causal

MCOps == <<Op(1, 1, "put", 1), Op(2, 2, "put", 1), Op(1, 2, "read", 1)>>
MCLinks == {<<1, 2>>, <<2, 1>>}
MCGossips == {<<1, 2>>, <<2, 1>>}
=============================================================================
