---- MODULE MCLiveness ----
EXTENDS BenOr
====
