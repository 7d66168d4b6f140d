--------------------------- MODULE MCNamedForfeit ---------------------------
\* A seller and its witness are both evicted.
EXTENDS Named

MCChanges == {<<1, 2, Evicted>>, <<1, 3, Evicted>>}
=============================================================================
