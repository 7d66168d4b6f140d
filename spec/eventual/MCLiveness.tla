----------------------------- MODULE MCLiveness -----------------------------
\* In the end a deleted value and its tombstone are gone.
EXTENDS Eventual

MCRings == <<<<1, 2>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("read", 1, 1, 0, {1}, {}),
    Op("delete", 1, 1, 2, {}, {})>>
MCLinks == {<<1, 2>>}
MCLost == {}
=============================================================================
