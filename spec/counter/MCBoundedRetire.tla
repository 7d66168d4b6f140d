-------------------------- MODULE MCBoundedRetire ---------------------------
\* A node retires, and its heir decrements by what it has left.
EXTENDS Counter

MCOps == <<[node |-> 1, kind |-> "add", amount |-> 16, to |-> 0], [node |-> 1, kind |-> "give", amount |-> 1, to |-> 2], [node |-> 1, kind |-> "retire", amount |-> 0, to |-> 2], [node |-> 2, kind |-> "add", amount |-> -4, to |-> 0]>>
MCLinks == {<<2, 1>>}
=============================================================================
