------------------------------ MODULE MCRetire ------------------------------
\* A node retires, and the other takes over.
EXTENDS Counter

MCOps == <<[node |-> 1, kind |-> "add", amount |-> 1, to |-> 0], [node |-> 1, kind |-> "retire", amount |-> 0, to |-> 2]>>
MCLinks == {<<1, 2>>, <<2, 1>>}
=============================================================================
