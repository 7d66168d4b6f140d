------------------------------ MODULE MCHeirs -------------------------------
\* A node retires to one that retires itself.
EXTENDS Counter

MCOps == <<[node |-> 1, kind |-> "add", amount |-> 1, to |-> 0], [node |-> 1, kind |-> "retire", amount |-> 0, to |-> 2], [node |-> 2, kind |-> "retire", amount |-> 0, to |-> 3]>>
MCLinks == {<<3, 1>>, <<3, 2>>}
=============================================================================
