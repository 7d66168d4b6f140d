----------------------------- MODULE Agreement ------------------------------
(***************************************************************************)
(* How the members of a cluster that began with data agree on its ID       *)
(* (host/internal/upgrade/clusterid.go). An ID is a hash of the members'   *)
(* directories, so it is a set of nodes here. {} means none.               *)
(*                                                                         *)
(* Proposals differ because the members change meanwhile, and each node    *)
(* learns of that at any time. A survey asks one node at a time.           *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANT Memberships  \* the sequence of the cluster's sets of members

Node == UNION {Memberships[i] : i \in DOMAIN Memberships}

VARIABLES
    current,   \* the index of the last committed membership
    view,      \* the index of the one that a node knows, or 0 before the node has joined
    id,        \* the stored ID
    proposal,  \* volatile
    missing,   \* the members that the current survey has yet to ask
    heard,     \* the nodes that have responded in it, with this one
    shown      \* the proposals that they have shown

vars == <<current, view, id, proposal, missing, heard, shown>>

Init ==
    /\ current = 1
    /\ view = [n \in Node |-> IF n \in Memberships[1] THEN 1 ELSE 0]
    /\ id = [n \in Node |-> {}]
    /\ proposal = [n \in Node |-> {}]
    /\ missing = [n \in Node |-> IF n \in Memberships[1] THEN Memberships[1] \ {n} ELSE {}]
    /\ heard = [n \in Node |-> {n}]
    /\ shown = [n \in Node |-> {{}}]

Running == {n \in Node : view[n] # 0}
MembersOf(n) == Memberships[view[n]]

BeginSurvey(n, members, own) ==
    /\ proposal' = [proposal EXCEPT ![n] = own]
    /\ missing' = [missing EXCEPT ![n] = members \ {n}]
    /\ heard' = [heard EXCEPT ![n] = {n}]
    /\ shown' = [shown EXCEPT ![n] = {own}]

\* The members of each member are asked too.
Hear(n, m) ==
    /\ id[m] = {}
    /\ heard' = [heard EXCEPT ![n] = @ \cup {m}]
    /\ missing' = [missing EXCEPT ![n] = (@ \cup MembersOf(m)) \ heard'[n]]
    /\ shown' = [shown EXCEPT ![n] = @ \cup {proposal[m]}]
    /\ UNCHANGED <<current, view, id, proposal>>

Take(n, m) ==
    /\ id[m] # {}
    /\ id' = [id EXCEPT ![n] = id[m]]
    /\ BeginSurvey(n, {}, {})
    /\ UNCHANGED <<current, view>>

\* A proposal changes only between two surveys.
Decide(n) ==
    /\ missing[n] = {}
    /\ IF shown[n] = {heard[n]}
       THEN id' = [id EXCEPT ![n] = heard[n]] /\ BeginSurvey(n, {}, {})
       ELSE UNCHANGED id /\ BeginSurvey(n, MembersOf(n), heard[n])
    /\ UNCHANGED <<current, view>>

\* A survey fails, or the node crashes and forgets its proposal.
Retry(n) ==
    /\ \E own \in {proposal[n], {}} : BeginSurvey(n, MembersOf(n), own)
    /\ UNCHANGED <<current, view, id>>

\* A change needs some member that knows the last one, and it commits there first.
Change(n) ==
    /\ current < Len(Memberships)
    /\ view[n] = current
    /\ n \in MembersOf(n)
    /\ current' = current + 1
    /\ view' = [view EXCEPT ![n] = current + 1]
    /\ UNCHANGED <<id, proposal, missing, heard, shown>>

Learn(n) ==
    /\ view' = [view EXCEPT ![n] = current]
    /\ UNCHANGED <<current, id, proposal, missing, heard, shown>>

\* A node that joins takes the ID of the member that it asks, if that has one.
Join(n, m) ==
    /\ n \in Memberships[current] \ Running
    /\ m \in Memberships[current]
    /\ view' = [view EXCEPT ![n] = current]
    /\ id' = [id EXCEPT ![n] = id[m]]
    /\ BeginSurvey(n, IF id[m] = {} THEN Memberships[current] ELSE {}, {})
    /\ UNCHANGED current

Next ==
    \E n \in Running :
        \/ /\ id[n] = {}
           /\ Decide(n) \/ Retry(n) \/ \E m \in missing[n] \cap Running : Hear(n, m) \/ Take(n, m)
        \/ Change(n)
        \/ Learn(n)
        \/ \E new \in Node : Join(new, n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
MembersAgree == \A n, m \in Memberships[current] : (id[n] # {} /\ id[m] # {}) => id[n] = id[m]

\* The default model adds node 3.
Growth == <<{1, 2}, {1, 2, 3}>>
=============================================================================
