-------------------------------- MODULE Map ---------------------------------
\* A plain map from keys to values.  Each operation takes effect at most once,
\* on all its keys in one step, and nothing else changes a value.
EXTENDS TLC
CONSTANTS Key, Ops, Initial
VARIABLES map, done

Init == map = [k \in Key |-> Initial] /\ done = {}
Next == \E o \in DOMAIN Ops \ done : map' = Ops[o] @@ map /\ done' = done \cup {o}
Spec == Init /\ [][Next]_<<map, done>>
=============================================================================
