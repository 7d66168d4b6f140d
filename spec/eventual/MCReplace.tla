----------------------------- MODULE MCReplace ------------------------------
\* One of three owners is replaced while a write is on its way.  Another never hears of that.
EXTENDS Eventual

MCRings == <<<<1, 2, 3>>, <<4, 2, 3>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("change", 3, 0, 0, {}, {}),
    Op("read", 3, 1, 0, {1, 2}, {})>>
MCLinks == {<<4, 1>>, <<4, 3>>}
MCLost == {<<"put", 3>>, <<"root", 3>>, <<"ring", 2>>, <<"ring", 3>>, <<"get", 2>>}
=============================================================================
