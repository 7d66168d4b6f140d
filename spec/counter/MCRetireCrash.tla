--------------------------- MODULE MCRetireCrash ----------------------------
\* A node retires, and it or its heir crashes.
EXTENDS Counter

MCOps == <<[node |-> 1, kind |-> "add", amount |-> 1, to |-> 0], [node |-> 1, kind |-> "retire", amount |-> 0, to |-> 2]>>
MCLinks == {<<2, 1>>}
=============================================================================
