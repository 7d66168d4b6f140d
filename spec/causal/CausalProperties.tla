-------------------------- MODULE CausalProperties --------------------------
\* The properties are in Causal.tla.  This module is for your models that extend it.
EXTENDS Causal
=============================================================================
