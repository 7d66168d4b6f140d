------------------------------- MODULE MCHint -------------------------------
\* A hint is handed over before or after its value is deleted.
EXTENDS Eventual

MCRings == <<<<1, 2, 3>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {2}),
    Op("read", 1, 1, 0, {1}, {}),
    Op("delete", 1, 1, 2, {}, {})>>
MCLinks == {<<3, 1>>, <<3, 2>>}
MCLost == {<<"put", 2>>, <<"ring", 1>>, <<"ring", 2>>}
=============================================================================
