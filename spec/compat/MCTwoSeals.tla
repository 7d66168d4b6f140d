----------------------------- MODULE MCTwoSeals -----------------------------
\* Two restores, one after the other or by rival leaders.
EXTENDS Seal
=============================================================================
