---- MODULE GuardedNext ----
\* The THEOREM has the form that the guide gives.
EXTENDS Naturals
VARIABLE n
TypeOK == n \in Nat
Init == n = 0
Next == n < 3 /\ n' = n + 1
Low == n <= 3
THEOREM Low /\ Next => Low'
====
