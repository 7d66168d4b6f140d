----------------------- MODULE PaxosCommitProperties ------------------------
\* The properties are in PaxosCommit.tla.  This module is for your models that extend it.
EXTENDS PaxosCommit
=============================================================================
