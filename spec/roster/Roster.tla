------------------------------- MODULE Roster -------------------------------
(***************************************************************************)
(* How named nodes join their cluster, and replace their predecessors      *)
(* (internal/roster). An init has created the cluster: see Creation.tla in *)
(* spec/clusterid. Consensus is given: a change of the voters is atomic,   *)
(* and needs a majority of the old and of the new ones.                    *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Names, Founders, MaxLosses

VARIABLES
    id,       \* the stored node ID: the name, and a number for each empty disk
    joined,   \* the nodes that have stored the cluster
    voted,    \* the nodes whose disks hold a vote
    members,  \* the node IDs of the cluster's voters
    losses,   \* how many disks were lost
    voters    \* history: the node IDs that have voted

vars == <<id, joined, voted, members, losses, voters>>

NameOf(i) == i[1]

\* One founder has stored the cluster.
Init ==
    /\ id = [n \in Names |-> <<n, 1>>]
    /\ joined \in {{n} : n \in Founders}
    /\ voted = {}
    /\ members = {id[n] : n \in Founders}
    /\ losses = 0
    /\ voters = {}

\* The node is a voter at once only if its ID is among the initial members. The
\* report of the cluster may be arbitrarily old.
Join(n) ==
    /\ n \notin joined
    /\ joined' = joined \cup {n}
    /\ UNCHANGED <<id, voted, members, losses, voters>>

Majority(ids) == 2 * Cardinality({n \in joined : id[n] \in ids}) > Cardinality(ids)

Change(to) ==
    /\ to # members
    /\ Majority(members)
    /\ Majority(to)
    /\ Cardinality(to) >= Cardinality(Founders)
    /\ members' = to
    /\ UNCHANGED <<id, joined, voted, losses, voters>>

Admit(n) ==
    /\ n \in joined
    /\ Change({i \in members : NameOf(i) # n} \cup {id[n]})

\* A node leaves, or is taken for dead.
Retire == \E i \in members : Change(members \ {i})

Vote(n) ==
    /\ n \in joined \ voted
    /\ id[n] \in members
    /\ voted' = voted \cup {n}
    /\ voters' = voters \cup {id[n]}
    /\ UNCHANGED <<id, joined, members, losses>>

\* This also covers a node that erases its data, or sets it aside.
LoseDisk(n) ==
    /\ losses < MaxLosses
    /\ losses' = losses + 1
    /\ id' = [id EXCEPT ![n] = <<n, @[2] + 1>>]
    /\ joined' = joined \ {n}
    /\ voted' = voted \ {n}
    /\ UNCHANGED <<members, voters>>

Next ==
    \/ \E n \in Names : Join(n) \/ Admit(n) \/ Vote(n) \/ LoseDisk(n)
    \/ Retire

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
NoVoteForgotten == \A n \in Names : id[n] \in voters => n \in voted

OneVoterPerName == \A i, j \in members : NameOf(i) = NameOf(j) => i = j

FoundingSize == Cardinality(members) >= Cardinality(Founders)
=============================================================================
