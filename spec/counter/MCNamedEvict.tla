---------------------------- MODULE MCNamedEvict ----------------------------
\* A node is evicted, and keeps running.
EXTENDS Named

MCChanges == {<<1, 3, Evicted>>}
=============================================================================
