----------------------------- MODULE MCBounded ------------------------------
\* A bounded counter: a node decrements by what it was given.
EXTENDS Counter

MCOps == <<[node |-> 1, kind |-> "add", amount |-> 4, to |-> 0], [node |-> 1, kind |-> "give", amount |-> 1, to |-> 2], [node |-> 2, kind |-> "add", amount |-> -1, to |-> 0]>>
MCLinks == {<<1, 2>>, <<2, 1>>}
=============================================================================
