------------------------------ MODULE MCLeave -------------------------------
\* The owner is replaced, and hands over what it has.
EXTENDS Eventual

MCRings == <<<<1>>, <<2>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("change", 1, 0, 0, {1}, {})>>
MCLinks == {<<1, 2>>, <<2, 1>>}
MCLost == {}
=============================================================================
