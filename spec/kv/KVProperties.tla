---------------------------- MODULE KVProperties ----------------------------
\* The properties are in KV.tla.  This module is for your models that extend it.
EXTENDS KV
=============================================================================
