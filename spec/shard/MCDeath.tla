------------------------------- MODULE MCDeath ------------------------------
\* A transaction writes in two shards. Errands may abort it, and its driver may die.
EXTENDS Shard

MCProgram == <<Txn(<< >>, {11, 21})>>
=============================================================================
