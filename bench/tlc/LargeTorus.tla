----------------------------- MODULE LargeTorus ----------------------------
(* 15,625,000 states. Halve leads back to states that were found many levels *)
(* before, so the search must look up old fingerprints too.                  *)
EXTENDS Naturals
VARIABLES x, y, z

N == 250
Init == x = 0 /\ y = 0 /\ z = 0
Halve == x' = x \div 2 /\ y' = y \div 2 /\ z' = z
Next ==
    \/ x' = (x + 1) % N /\ UNCHANGED <<y, z>>
    \/ y' = (y + 1) % N /\ UNCHANGED <<x, z>>
    \/ z' = (z + 1) % N /\ UNCHANGED <<x, y>>
    \/ Halve
InRange == x + y + z < 3 * N
=============================================================================
