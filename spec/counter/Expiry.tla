------------------------------- MODULE Expiry -------------------------------
\* The expiry of one counter of package counter/named/group. A time is modeled by
\* whether it is past the expiry. Messages are delayed, duplicated and reordered.
EXTENDS Integers, FiniteSets

CONSTANTS Nodes, Wrong \* the clocks in Wrong show any time

VARIABLES due,      \* the true time is past the expiry
          horizon,  \* the nodes whose horizon is
          holds     \* the nodes that hold the counter
vars == <<due, horizon, holds>>

Init == due = FALSE /\ horizon = {} /\ holds = {}

Pass == due' = TRUE /\ UNCHANGED <<horizon, holds>>

\* An update, or a message of any age.
Store(n) == n \notin horizon /\ holds' = holds \cup {n} /\ UNCHANGED <<due, horizon>>

Raise(n) == horizon' = horizon \cup {n} /\ holds' = holds \ {n} /\ UNCHANGED due
Expire(n) == 2 * Cardinality(IF due THEN Nodes ELSE Wrong) > Cardinality(Nodes) /\ Raise(n)
Follow(n) == horizon # {} /\ Raise(n)

Spec == Init /\ [][Pass \/ \E n \in Nodes : Store(n) \/ Expire(n) \/ Follow(n)]_vars

NoResurrection == horizon \cap holds = {}
NotEarly == horizon # {} => due
=============================================================================
