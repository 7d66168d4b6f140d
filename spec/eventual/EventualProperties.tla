------------------------- MODULE EventualProperties -------------------------
\* The properties are in Eventual.tla.  This module is for your models that extend it.
EXTENDS Eventual
=============================================================================
