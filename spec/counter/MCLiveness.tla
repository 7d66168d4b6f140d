----------------------------- MODULE MCLiveness -----------------------------
\* A node retires, and in the end all know the same.
EXTENDS Counter

MCOps == <<[node |-> 1, kind |-> "retire", amount |-> 0, to |-> 2]>>
MCLinks == {<<1, 2>>, <<2, 1>>}
=============================================================================
