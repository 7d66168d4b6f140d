------------------------------ MODULE MCUpgrade -----------------------------
\* The store leaves series 0 while a snapshot is taken.
EXTENDS Eras
=============================================================================
