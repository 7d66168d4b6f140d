------------------------------- MODULE MCThree ------------------------------
\* A transaction writes in three shards, and another one in two of them.
EXTENDS Shard

MCProgram == <<Txn(<< >>, {11, 21, 31}), Txn(<< >>, {21, 31})>>
=============================================================================
