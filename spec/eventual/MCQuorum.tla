------------------------------ MODULE MCQuorum ------------------------------
\* A write, and then a read at another node.
EXTENDS Eventual

MCRings == <<<<1, 2, 3>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("read", 3, 1, 0, {1}, {})>>
MCLinks == {}
MCLost == {}
=============================================================================
