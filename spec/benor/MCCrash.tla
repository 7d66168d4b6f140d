---- MODULE MCCrash ----
EXTENDS BenOr
====
