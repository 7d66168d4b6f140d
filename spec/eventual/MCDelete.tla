------------------------------ MODULE MCDelete ------------------------------
\* A value is deleted at another node, whose tombstone is removed while old messages still arrive.
EXTENDS Eventual

MCRings == <<<<1, 2>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("read", 2, 1, 0, {1}, {}),
    Op("delete", 2, 1, 2, {}, {})>>
MCLinks == {<<1, 2>>}
MCLost == {}
=============================================================================
