------------------------------- MODULE MCSkew -------------------------------
\* Each of two transactions reads the key that the other one writes.
EXTENDS Shard

MCProgram == <<Txn(<<21>>, {11}), Txn(<<11>>, {21})>>
=============================================================================
