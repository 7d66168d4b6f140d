------------------------- MODULE RecoveryProperties -------------------------
\* The properties are in Recovery.tla.  This module is for your models that extend it.
EXTENDS Recovery
=============================================================================
