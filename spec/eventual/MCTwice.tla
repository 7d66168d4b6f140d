------------------------------ MODULE MCTwice -------------------------------
\* A second change does not wait for the first.
EXTENDS Eventual

MCRings == <<<<1>>, <<2>>, <<3>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("change", 1, 0, 0, {1}, {}),
    Op("change", 1, 0, 0, {2}, {}),
    Op("read", 3, 1, 0, {3}, {})>>
MCLinks == {<<2, 1>>, <<3, 2>>}
MCLost == {}
=============================================================================
