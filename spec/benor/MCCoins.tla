---- MODULE MCCoins ----
EXTENDS BenOr
====
