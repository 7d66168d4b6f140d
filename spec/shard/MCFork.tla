------------------------------- MODULE MCFork -------------------------------
\* As MCEras, with a second view, which must not see the writes in another order.
EXTENDS Shard

MCProgram == <<Snapshot(<<11, 21>>), Txn(<< >>, {11}), Txn(<< >>, {21}), View(<<21, 11>>)>>
=============================================================================
