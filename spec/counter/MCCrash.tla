------------------------------ MODULE MCCrash -------------------------------
\* A node counts, and crashes.
EXTENDS Counter

MCOps == <<[node |-> 1, kind |-> "add", amount |-> 1, to |-> 0], [node |-> 1, kind |-> "add", amount |-> 4, to |-> 0]>>
MCLinks == {<<1, 2>>, <<2, 1>>}
=============================================================================
