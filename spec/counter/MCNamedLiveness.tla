--------------------------- MODULE MCNamedLiveness --------------------------
\* The right of a node that restarts and leaves is used.
EXTENDS Named

MCChanges == {<<1, 2, Leaving>>}
=============================================================================
