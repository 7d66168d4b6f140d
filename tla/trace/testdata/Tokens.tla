------------------------------- MODULE Tokens -------------------------------
\* Nodes take tokens from a pool and return them. Most steps do not commute.
EXTENDS Naturals
VARIABLES pool, held

Node == 0..3
Init == pool \in {1, 2} /\ held = [n \in Node |-> 0]

Take(n, k) == /\ pool >= k
              /\ pool' = pool - k
              /\ held' = [held EXCEPT ![n] = @ + k]
Return(n) == /\ held[n] > 0
             /\ pool' = pool + held[n]
             /\ held' = [held EXCEPT ![n] = 0]
Give(m, n) == /\ held[m] > 0
              /\ held' = [held EXCEPT ![m] = @ - 1, ![n] = @ + 1]
              /\ UNCHANGED pool
Look(k) == pool = k /\ UNCHANGED <<pool, held>>

Next == \/ \E n \in Node : Return(n) \/ \E k \in 1..2 : Take(n, k)
        \/ \E m \in {0, 1}, n \in {2} : Give(m, n) \/ Give(n, m) \/ Give(m, 1 - m)
        \/ \E k \in 0..1000 : Look(k)
=============================================================================
