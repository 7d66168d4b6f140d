---------------------------- MODULE MCKeysInShard ---------------------------
\* A transaction reads a key, and then two more of its shard in one call.
EXTENDS Shard

MCProgram == <<Together(2, Txn(<<13, 11, 12>>, {11})), Txn(<< >>, {11, 12})>>
=============================================================================
