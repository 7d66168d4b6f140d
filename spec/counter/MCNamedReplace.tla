--------------------------- MODULE MCNamedReplace ---------------------------
\* A node joins, and the founder leaves.
EXTENDS Named

MCChanges == {<<1, 2, Joining>>, <<2, 1, Leaving>>}
=============================================================================
