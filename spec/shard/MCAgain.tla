------------------------------- MODULE MCAgain ------------------------------
\* As MCDeath, and the transaction is tried again in a later epoch.
EXTENDS Shard

MCProgram == <<Txn(<< >>, {11, 21})>>
=============================================================================
