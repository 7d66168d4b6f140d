---------------------------- MODULE MCThreeShards ---------------------------
\* A writer may cancel at a shard that no writer touches.
EXTENDS Eras
=============================================================================
