------------------------------ MODULE MCChange ------------------------------
\* The owner is replaced while a write is on its way.
EXTENDS Eventual

MCRings == <<<<1>>, <<2>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("change", 2, 0, 0, {}, {}),
    Op("read", 2, 1, 0, {2}, {})>>
MCLinks == {<<2, 1>>}
MCLost == {}
=============================================================================
