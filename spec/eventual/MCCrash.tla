------------------------------ MODULE MCCrash -------------------------------
\* Two writes at one node, and a crash.
EXTENDS Eventual

MCRings == <<<<1, 2>>>>
MCOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("put", 1, 1, 0, {}, {})>>
MCLinks == {}
MCLost == {}
=============================================================================
