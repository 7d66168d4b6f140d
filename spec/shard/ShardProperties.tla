-------------------------- MODULE ShardProperties ---------------------------
\* The properties are in Shard.tla.  This module is for your models that extend it.
EXTENDS Shard
=============================================================================
