\* Code generated from ../abstract by "go generate ./spec". DO NOT EDIT.
------------------------------- MODULE Count -------------------------------
(***************************************************************************)
(* A counter on several nodes, as its users see it.                        *)
(*                                                                         *)
(* Each increment counts once, whatever its amount.  Who is told that it   *)
(* counts can rely on it.  The value at a node is the sum of some of the   *)
(* increments that count, and only a node that crashes may forget some of  *)
(* them for a while.  How nodes learn of each other's increments, and what *)
(* they write, is for the protocols that refine this specification.        *)
(***************************************************************************)
CONSTANTS
    Increments,     \* all increments that clients ask for
    Nodes

VARIABLES
    counted,        \* the increments that count
    told,           \* those of which a client was told so
    seen            \* those that are part of the value at each node, {} while it is down

vars == <<counted, told, seen>>

Init ==
    /\ counted = {}
    /\ told = {}
    /\ seen = [n \in Nodes |-> {}]

-----------------------------------------------------------------------------
\* A node sees more, or it crashes, or it comes back with what it has kept.
See(n) ==
    \E view \in SUBSET counted' :
        /\ seen[n] \subseteq view \/ view = {}
        /\ seen' = [seen EXCEPT ![n] = view]

\* Some increments count from now on.  The client of one of them may be told in the same moment, and the node may see it.
Count(n) ==
    \E more \in SUBSET (Increments \ counted) :
        /\ more # {}
        /\ counted' = counted \cup more
        /\ told' \in {told} \cup {told \cup {k} : k \in more}
        /\ See(n)

\* A node learns of increments.
Learn(n) ==
    /\ UNCHANGED <<counted, told>>
    /\ See(n)

Next == \E n \in Nodes : Count(n) \/ Learn(n)

Spec == Init /\ [][Next]_vars
=============================================================================
