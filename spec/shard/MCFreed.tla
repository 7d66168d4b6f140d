------------------------------- MODULE MCFreed ------------------------------
\* Nothing is left of the transaction of MCDeath.
EXTENDS ShardProperties

MCProgram == <<Txn(<< >>, {11, 21})>>
=============================================================================
