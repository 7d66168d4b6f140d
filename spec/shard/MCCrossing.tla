----------------------------- MODULE MCCrossing -----------------------------
\* A snapshot is taken during the transactions of MCSkew.
EXTENDS Shard

MCProgram == <<Txn(<<21>>, {11}), Txn(<<11>>, {21}), Snapshot(<<11, 21>>)>>
=============================================================================
