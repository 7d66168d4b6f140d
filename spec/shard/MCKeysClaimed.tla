---------------------------- MODULE MCKeysClaimed ---------------------------
\* A retry claims the keys of one call in two shards.
EXTENDS Shard

MCProgram == <<Together(2, Txn(<<21, 11, 22>>, {11})), Txn(<< >>, {11, 21})>>
=============================================================================
