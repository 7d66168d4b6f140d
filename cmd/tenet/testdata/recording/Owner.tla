---- MODULE Owner ----
CONSTANT Node
VARIABLE owners
Init == owners = {}
Take(n) == owners = {} /\ owners' = owners \cup {n}
Free == owners' = {}
Next == Free \/ \E n \in Node : Take(n)
Spec == Init /\ [][Next]_owners
TypeOK == owners \in SUBSET Node
OneOwner == \A a, b \in owners : a = b
====
