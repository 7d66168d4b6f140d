------------------------------- MODULE MCKeys -------------------------------
\* A view reads both shards in one call, one at a stale replica, while a transaction writes them.
EXTENDS Shard

MCProgram == <<Stale({20}, Together(2, View(<<21, 11>>))), Txn(<< >>, {11, 21})>>
=============================================================================
