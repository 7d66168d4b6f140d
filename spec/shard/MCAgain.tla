------------------------------- MODULE MCAgain ------------------------------
\* As MCDeath, and the transaction is tried again in a later epoch.
EXTENDS ShardProperties

MCProgram == <<Txn(<< >>, {11, 21})>>
=============================================================================
