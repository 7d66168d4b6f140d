----------------------------- MODULE MCStandIn ------------------------------
\* A node that is cut off writes a key that it does not own, twice, and hands it over at any time.
EXTENDS Eventual

MCRings == <<<<1, 2>>>>
MCOps == <<
    Op("put", 2, 1, 0, {}, {1}),
    Op("read", 2, 1, 0, {1}, {1}),
    Op("put", 2, 1, 2, {}, {1})>>
MCLinks == {<<2, 1>>}
MCLost == {<<"get", 1>>, <<"ack", 2>>}
=============================================================================
