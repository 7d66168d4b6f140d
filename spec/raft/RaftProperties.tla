--------------------------- MODULE RaftProperties ---------------------------
\* The properties are in Raft.tla.  This module is for your models that extend it.
EXTENDS Raft
=============================================================================
