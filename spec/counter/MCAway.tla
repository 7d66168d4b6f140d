------------------------------- MODULE MCAway -------------------------------
\* A node retires, and one that knows its old share meets the heir.
EXTENDS Counter

MCOps == <<[node |-> 1, kind |-> "add", amount |-> 1, to |-> 0], [node |-> 1, kind |-> "retire", amount |-> 0, to |-> 2]>>
MCLinks == {<<3, 1>>, <<3, 2>>, <<2, 3>>}
=============================================================================
