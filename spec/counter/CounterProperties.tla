------------------------- MODULE CounterProperties --------------------------
\* The properties are in Counter.tla.  This module is for your models that extend it.
EXTENDS Counter
=============================================================================
