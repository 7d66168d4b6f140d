----------------------------- MODULE MCLiveness -----------------------------
\* Two transactions that conflict in both shards end.
EXTENDS Shard

MCProgram == <<Txn(<<21>>, {11}), Txn(<< >>, {11, 21})>>
=============================================================================
