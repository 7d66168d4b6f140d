-------------------------- MODULE SynodProperties ---------------------------
\* The properties are in Synod.tla.  This module is for your models that extend it.
EXTENDS Synod
=============================================================================
