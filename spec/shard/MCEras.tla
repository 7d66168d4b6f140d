------------------------------- MODULE MCEras -------------------------------
\* A snapshot is taken while each shard is written by itself.
EXTENDS Shard

MCProgram == <<Snapshot(<<11, 21>>), Txn(<< >>, {11}), Txn(<< >>, {21})>>
=============================================================================
