------------------------------ MODULE MCAgain -------------------------------
\* A key is written again after its tombstone was removed.
EXTENDS Eventual

MCRings == <<<<1, 2>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("read", 1, 1, 0, {1}, {}),
    Op("delete", 1, 1, 2, {}, {}),
    Op("put", 2, 1, 0, {3}, {})>>
MCLinks == {<<1, 2>>}
MCLost == {}
=============================================================================
