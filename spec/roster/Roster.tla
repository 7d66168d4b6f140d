------------------------------- MODULE Roster -------------------------------
(***************************************************************************)
(* How named nodes found a cluster, join it, and replace their             *)
(* predecessors (internal/roster). A survey is not atomic: a node reads    *)
(* the cards of the others one at a time, misses any of them, and decides  *)
(* arbitrarily late.                                                       *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Names, Founders, MaxLosses

VARIABLES
    id,       \* the stored node ID: the name, and a number for each empty disk
    cluster,  \* the initial members of the cluster whose data a node has, or {}
    voted,    \* whether the node's disk holds a vote
    proposal, \* the initial members that an empty founder offers; volatile
    heard,    \* the cards of the current survey; volatile
    members,  \* the voters of each cluster that was founded
    losses,   \* how many disks were lost
    voters,   \* history: the node IDs that have voted
    newest,   \* history: the cluster that was founded last
    kept      \* history: the clusters that some founder has held at all times

vars == <<id, cluster, voted, proposal, heard, members, losses, voters, newest, kept>>

NameOf(i) == i[1]
Card(n) == [id |-> id[n], cluster |-> cluster[n], proposal |-> proposal[n]]
Empty(n) == cluster[n] = {}

Init ==
    /\ id = [n \in Names |-> <<n, 1>>]
    /\ cluster = [n \in Names |-> {}]
    /\ voted = [n \in Names |-> FALSE]
    /\ proposal = [n \in Names |-> {}]
    /\ heard = [n \in Names |-> {}]
    /\ members = [c \in {} |-> {}]
    /\ losses = 0
    /\ voters = {}
    /\ newest = {}
    /\ kept = {}

-----------------------------------------------------------------------------
\* An empty node: enroll.go

Hear(n, m) ==
    /\ Empty(n)
    /\ m # n
    /\ \A c \in heard[n] : NameOf(c.id) # m
    /\ heard' = [heard EXCEPT ![n] = @ \cup {Card(m)}]
    /\ UNCHANGED <<id, cluster, voted, proposal, members, losses, voters, newest, kept>>

\* Each decision ends the survey.
Decide(n, c, p) ==
    /\ cluster' = [cluster EXCEPT ![n] = c]
    /\ proposal' = [proposal EXCEPT ![n] = p]
    /\ heard' = [heard EXCEPT ![n] = {}]

Reached(n) == {c.cluster : c \in heard[n]} \ {{}}
FounderCards(n) == {c \in heard[n] \cup {Card(n)} : NameOf(c.id) \in Founders}
Candidates(n) == {c.id : c \in FounderCards(n)}

MayFound(n) ==
    /\ Empty(n)
    /\ n \in Founders
    /\ Reached(n) = {}
    /\ Cardinality(Candidates(n)) = Cardinality(Founders)

Propose(n) ==
    /\ MayFound(n)
    /\ Decide(n, {}, Candidates(n))
    /\ UNCHANGED <<id, voted, members, losses, voters, newest, kept>>

Found(n) ==
    LET new == Candidates(n) IN
    /\ MayFound(n)
    /\ \A c \in FounderCards(n) : c.proposal = new
    /\ Decide(n, new, {})
    /\ IF new \in DOMAIN members
       THEN UNCHANGED <<members, newest, kept>>
       ELSE /\ members' = [c \in DOMAIN members \cup {new} |-> IF c = new THEN new ELSE members[c]]
            /\ newest' = new
            /\ kept' = kept \cup {new}
    /\ UNCHANGED <<id, voted, losses, voters>>

\* The node is a voter at once only if its ID is among the initial members.
Join(n) ==
    /\ \E c \in Reached(n) : Reached(n) = {c} /\ Decide(n, c, {})
    /\ UNCHANGED <<id, voted, members, losses, voters, newest, kept>>

Wait(n) ==
    /\ heard[n] # {}
    /\ Decide(n, {}, proposal[n])
    /\ UNCHANGED <<id, voted, members, losses, voters, newest, kept>>

-----------------------------------------------------------------------------
\* A member: steps.go. Consensus is given: a change is atomic, and needs a
\* majority of the old and of the new voters.

Majority(c, ids) == 2 * Cardinality({n \in Names : cluster[n] = c /\ id[n] \in ids}) > Cardinality(ids)

Change(c, to) ==
    /\ to # members[c]
    /\ Majority(c, members[c])
    /\ Majority(c, to)
    /\ Cardinality(to) >= Cardinality(Founders)
    /\ members' = [members EXCEPT ![c] = to]
    /\ UNCHANGED <<id, cluster, voted, proposal, heard, losses, voters, newest, kept>>

Admit(n) ==
    /\ ~Empty(n)
    /\ Change(cluster[n], {i \in members[cluster[n]] : NameOf(i) # n} \cup {id[n]})

\* A node leaves, or is taken for dead.
Retire == \E c \in DOMAIN members : \E i \in members[c] : Change(c, members[c] \ {i})

Vote(n) ==
    /\ ~Empty(n)
    /\ ~voted[n]
    /\ id[n] \in members[cluster[n]]
    /\ voted' = [voted EXCEPT ![n] = TRUE]
    /\ voters' = voters \cup {id[n]}
    /\ UNCHANGED <<id, cluster, proposal, heard, members, losses, newest, kept>>

-----------------------------------------------------------------------------
\* Faults

Crash(n) ==
    /\ proposal[n] # {}
    /\ Decide(n, {}, {})
    /\ UNCHANGED <<id, voted, members, losses, voters, newest, kept>>

\* This also covers a removed node that erases its data.
LoseDisk(n) ==
    /\ losses < MaxLosses
    /\ losses' = losses + 1
    /\ id' = [id EXCEPT ![n] = <<n, @[2] + 1>>]
    /\ voted' = [voted EXCEPT ![n] = FALSE]
    /\ Decide(n, {}, {})
    /\ kept' = kept \cap {cluster'[f] : f \in Founders}
    /\ UNCHANGED <<members, voters, newest>>

Next ==
    \/ \E n, m \in Names : Hear(n, m)
    \/ \E n \in Names : Propose(n) \/ Found(n) \/ Join(n) \/ Wait(n)
    \/ \E n \in Names : Admit(n) \/ Vote(n) \/ Crash(n) \/ LoseDisk(n)
    \/ Retire

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
OneCluster == kept \subseteq {newest}

NoVoteForgotten == \A n \in Names : id[n] \in voters => voted[n]

OneVoterPerName == \A c \in DOMAIN members : \A i, j \in members[c] : NameOf(i) = NameOf(j) => i = j

FoundingSize == \A c \in DOMAIN members : Cardinality(members[c]) >= Cardinality(Founders)
=============================================================================
