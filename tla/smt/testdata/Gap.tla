---- MODULE Gap ----
\* The proof needs that 10 is 8 + 2.
EXTENDS Naturals
VARIABLE level
TypeOK == level \in 0..10
Init == level = 0
Next == level <= 8 /\ level' = level + 2
====
