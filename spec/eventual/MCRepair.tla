------------------------------ MODULE MCRepair ------------------------------
\* Two reads, one after the other, while a write is on its way.
EXTENDS Eventual

MCRings == <<<<1, 2, 3>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("read", 1, 1, 0, {}, {}),
    Op("read", 3, 1, 0, {2}, {})>>
MCLinks == {}
MCLost == {<<"get", 1>>, <<"get", 3>>, <<"put", 3>>}
=============================================================================
