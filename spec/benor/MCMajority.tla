---- MODULE MCMajority ----
EXTENDS BenOr
====
