------------------------------ MODULE MCRescue ------------------------------
\* A view waits for a transaction whose driver may die.
EXTENDS Shard

MCProgram == <<View(<<21, 11>>), Txn(<< >>, {11, 21})>>
=============================================================================
