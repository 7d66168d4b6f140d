---- MODULE MCRing ----
EXTENDS BenOr
====
