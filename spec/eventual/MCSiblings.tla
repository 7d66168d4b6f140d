----------------------------- MODULE MCSiblings -----------------------------
\* Two owners write while they are cut off, and compare.
EXTENDS Eventual

MCRings == <<<<1, 2>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("put", 2, 1, 0, {}, {})>>
MCLinks == {<<1, 2>>, <<2, 1>>}
MCLost == {<<"put", 1>>, <<"put", 2>>}
=============================================================================
