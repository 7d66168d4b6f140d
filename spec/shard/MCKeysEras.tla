----------------------------- MODULE MCKeysEras -----------------------------
\* Tentative reads miss the era of a snapshot.
EXTENDS Shard

MCProgram == <<Snapshot(<<11, 21>>), Txn(<< >>, {11}), Stale({10, 20}, Together(2, Txn(<<11, 21>>, {21})))>>
=============================================================================
