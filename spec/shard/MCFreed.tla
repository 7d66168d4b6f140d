------------------------------- MODULE MCFreed ------------------------------
\* Nothing is left of the transaction of MCDeath.
EXTENDS Shard

MCProgram == <<Txn(<< >>, {11, 21})>>
=============================================================================
