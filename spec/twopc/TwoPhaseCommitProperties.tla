---------------------- MODULE TwoPhaseCommitProperties ----------------------
\* The properties are in TwoPhaseCommit.tla.  This module is for your models that extend it.
EXTENDS TwoPhaseCommit
=============================================================================
