---- MODULE Election ----
VARIABLE leader
Init == leader = <<FALSE, FALSE, FALSE>>
Receive == \E n \in DOMAIN leader :
    /\ \A m \in DOMAIN leader : ~leader[m]
    /\ leader' = [leader EXCEPT ![n] = TRUE]
Next == Receive
====
