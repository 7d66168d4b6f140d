----------------------------- MODULE MCTransfer -----------------------------
\* Two transactions read and write a key in each shard, in opposite orders.
EXTENDS Shard

MCProgram == <<Txn(<<11, 21>>, {11, 21}), Txn(<<21, 11>>, {11, 21})>>
=============================================================================
