------------------------------ MODULE Recorded ------------------------------
(* The constants of RaftRules for recordings. Events carry their arguments,  *)
(* so the sets of indexes and commands can be infinite.                      *)
EXTENDS RaftRules, FiniteSets

Majorities == {Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}
Terms == 0..99
Indexes == Nat
Commands == STRING
=============================================================================
