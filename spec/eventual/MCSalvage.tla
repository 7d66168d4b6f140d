----------------------------- MODULE MCSalvage ------------------------------
\* A new owner needs both previous owners.  It gives one up, and salvages the partition from the other.
EXTENDS Eventual

MCRings == <<<<1, 2>>, <<3, 2>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("change", 3, 0, 0, {1}, {}),
    Op("salvage", 3, 0, 0, {2}, {1}),
    Op("read", 3, 1, 0, {3}, {})>>
MCLinks == {<<3, 2>>}
MCLost == {<<"ring", 1>>, <<"ring", 3>>, <<"root", 2>>, <<"get", 2>>}
=============================================================================
