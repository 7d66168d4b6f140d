------------------------ MODULE MultiPaxosProperties ------------------------
\* The properties are in MultiPaxos.tla.  This module is for your models that extend it.
EXTENDS MultiPaxos
=============================================================================
