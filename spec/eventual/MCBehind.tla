------------------------------ MODULE MCBehind ------------------------------
\* The old owner writes while the new one takes two keys from it.
EXTENDS Eventual

MCRings == <<<<1>>, <<2>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("put", 1, 2, 0, {1}, {}),
    Op("change", 1, 0, 0, {2}, {}),
    Op("put", 1, 1, 0, {3}, {})>>
MCLinks == {<<2, 1>>}
MCLost == {<<"put", 2>>}
=============================================================================
