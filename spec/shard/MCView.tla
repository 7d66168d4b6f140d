------------------------------- MODULE MCView -------------------------------
\* A view reads both shards while a transaction reads and writes them.
EXTENDS Shard

MCProgram == <<View(<<21, 11>>), Txn(<<11>>, {11, 21})>>
=============================================================================
