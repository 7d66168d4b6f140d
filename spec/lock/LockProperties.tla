--------------------------- MODULE LockProperties ---------------------------
\* The properties are in Lock.tla.  This module is for your models that extend it.
EXTENDS Lock
=============================================================================
