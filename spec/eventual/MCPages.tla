------------------------------ MODULE MCPages -------------------------------
\* Anti-entropy brings two keys, one after the other.
EXTENDS Eventual

MCRings == <<<<1, 2>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("put", 1, 2, 0, {1}, {})>>
MCLinks == {<<1, 2>>}
MCLost == {<<"put", 2>>}
=============================================================================
