\* Code generated from ../abstract by "go generate ./spec". DO NOT EDIT.
------------------------------ MODULE Consensus ------------------------------
(***************************************************************************)
(* Consensus, as its users see it: at most one value is chosen, and stays  *)
(* chosen.                                                                 *)
(***************************************************************************)
CONSTANT Values     \* the values that may be chosen

VARIABLE chosen     \* the set of values that are chosen

TypeOK == chosen \subseteq Values

Init == chosen = {}

\* A value is chosen.
Choose == chosen = {} /\ \E v \in Values : chosen' = {v}

Next == Choose

Spec == Init /\ [][Next]_chosen

-----------------------------------------------------------------------------
Agreement == \A v, w \in chosen : v = w
=============================================================================
