------------------------------- MODULE Roster -------------------------------
(***************************************************************************)
(* How named nodes found a cluster, join it, and replace their             *)
(* predecessors (internal/roster). A survey is not atomic: a node reads    *)
(* the cards of the others one at a time, misses any of them, and decides  *)
(* arbitrarily late. Its lookup of the seeds may fail, or omit nodes.      *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Names, Founders, MaxLosses

VARIABLES
    id,       \* the stored node ID: the name, and a number for each empty disk
    cluster,  \* the initial members of the cluster whose data a node has, or {}
    met,      \* those of the cluster whose data an empty node has met, or {}
    voted,    \* whether the node's disk holds a vote
    proposal, \* the initial members that an empty founder offers; volatile
    heard,    \* the cards of the current survey; volatile
    members,  \* the voters of each cluster that was founded
    losses,   \* how many disks were lost
    voters,   \* history: the node IDs that have voted
    newest,   \* history: the cluster that was founded last
    kept,     \* history: the clusters that some founder has known at all times
    held      \* history: those that some node has known at all times, unless a
              \* later founding has rested on silence, or see LoseDisk

history == <<voters, newest, kept, held>>
vars == <<id, cluster, met, voted, proposal, heard, members, losses, history>>

NameOf(i) == i[1]
Card(n) == [id |-> id[n], cluster |-> cluster[n], met |-> met[n], proposal |-> proposal[n]]
Empty(n) == cluster[n] = {}

Init ==
    /\ id = [n \in Names |-> <<n, 1>>]
    /\ cluster = [n \in Names |-> {}]
    /\ met = [n \in Names |-> {}]
    /\ voted = [n \in Names |-> FALSE]
    /\ proposal = [n \in Names |-> {}]
    /\ heard = [n \in Names |-> {}]
    /\ members = [c \in {} |-> {}]
    /\ losses = 0
    /\ voters = {}
    /\ newest = {}
    /\ kept = {}
    /\ held = {}

-----------------------------------------------------------------------------
\* An empty node: enroll.go

Hear(n, m) ==
    /\ Empty(n)
    /\ m # n
    /\ \A c \in heard[n] : NameOf(c.id) # m
    /\ heard' = [heard EXCEPT ![n] = @ \cup {Card(m)}]
    /\ UNCHANGED <<id, cluster, met, voted, proposal, members, losses, history>>

\* Each decision ends the survey.
Decide(n, c, p) ==
    /\ cluster' = [cluster EXCEPT ![n] = c]
    /\ proposal' = [proposal EXCEPT ![n] = p]
    /\ heard' = [heard EXCEPT ![n] = {}]

Reached(n) == {c.cluster : c \in heard[n]} \ {{}}
Cards(n) == heard[n] \cup {Card(n)}
FounderCards(n) == {c \in Cards(n) : NameOf(c.id) \in Founders}
Candidates(n) == {c.id : c \in FounderCards(n)}

\* The outcomes of a survey's lookups. They have "failed" if none has an answer,
\* and no node responds. They are "silent" if they miss a node in any other way,
\* as when only some fail. A node cannot tell that from "complete".
Lookups(n) ==
    LET failed == IF heard[n] = {} THEN {"failed"} ELSE {}
        all == Cardinality(Cards(n)) = Cardinality(Names)
    IN failed \cup {IF all THEN "complete" ELSE "silent"}

MayFound(n, lookup) ==
    /\ Empty(n)
    /\ n \in Founders
    /\ lookup # "failed"
    /\ \A c \in Cards(n) : c.met = {}
    /\ Reached(n) = {}
    /\ Cardinality(Candidates(n)) = Cardinality(Founders)

Propose(n, lookup) ==
    /\ MayFound(n, lookup)
    /\ Decide(n, {}, Candidates(n))
    /\ UNCHANGED <<id, met, voted, members, losses, history>>

Found(n, lookup) ==
    LET new == Candidates(n) IN
    /\ MayFound(n, lookup)
    /\ \A c \in FounderCards(n) : c.proposal = new
    /\ Decide(n, new, {})
    /\ IF new \in DOMAIN members
       THEN UNCHANGED <<members, newest, kept, held>>
       ELSE /\ members' = [c \in DOMAIN members \cup {new} |-> IF c = new THEN new ELSE members[c]]
            /\ newest' = new
            /\ kept' = kept \cup {new}
            /\ held' = IF lookup = "silent" THEN {new} ELSE held \cup {new}
    /\ UNCHANGED <<id, met, voted, losses, voters>>

\* The node stores what it has met, and then fails to join.
Meet(n) ==
    /\ met[n] = {}
    /\ \E c \in Reached(n) : met' = [met EXCEPT ![n] = c]
    /\ Decide(n, {}, {})
    /\ UNCHANGED <<id, voted, members, losses, history>>

\* The node is a voter at once only if its ID is among the initial members. It
\* then needs no further response.
Join(n) ==
    /\ \/ \E c \in Reached(n) : Reached(n) = {c} /\ Decide(n, c, {})
       \/ Reached(n) = {} /\ id[n] \in met[n] /\ Decide(n, met[n], {})
    /\ met' = [met EXCEPT ![n] = {}]
    /\ UNCHANGED <<id, voted, members, losses, history>>

Wait(n) ==
    /\ heard[n] # {}
    /\ Decide(n, {}, proposal[n])
    /\ UNCHANGED <<id, met, voted, members, losses, history>>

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
    /\ UNCHANGED <<id, cluster, met, voted, proposal, heard, losses, history>>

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
    /\ UNCHANGED <<id, cluster, met, proposal, heard, members, losses, newest, kept, held>>

-----------------------------------------------------------------------------
\* Faults

Crash(n) ==
    /\ proposal[n] # {}
    /\ Decide(n, {}, {})
    /\ UNCHANGED <<id, met, voted, members, losses, history>>

KnownTo(nodes) == {cluster[n] : n \in nodes} \cup {met[n] : n \in nodes}

\* This also covers a node that erases its data, or sets it aside.
LoseDisk(n) ==
    /\ losses < MaxLosses
    /\ losses' = losses + 1
    /\ id' = [id EXCEPT ![n] = <<n, @[2] + 1>>]
    /\ voted' = [voted EXCEPT ![n] = FALSE]
    /\ Decide(n, {}, {})
    /\ met' = [met EXCEPT ![n] = {}]
    /\ kept' = kept \cap KnownTo(Founders \ {n})
    \* A survey misses data that passes from a node that it reads late to one
    \* that it has read early.
    /\ held' = IF \E f \in Founders \ {n} : heard[f] # {}
               THEN held \ KnownTo({n})
               ELSE held \cap KnownTo(Names \ {n})
    /\ UNCHANGED <<members, voters, newest>>

Next ==
    \/ \E n, m \in Names : Hear(n, m)
    \/ \E n \in Names : \E lookup \in Lookups(n) : Propose(n, lookup) \/ Found(n, lookup)
    \/ \E n \in Names : Meet(n) \/ Join(n) \/ Wait(n)
    \/ \E n \in Names : Admit(n) \/ Vote(n) \/ Crash(n) \/ LoseDisk(n)
    \/ Retire

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
OneCluster == kept \subseteq {newest}

OnlySilenceSplits == held \subseteq {newest}

NoVoteForgotten == \A n \in Names : id[n] \in voters => voted[n]

OneVoterPerName == \A c \in DOMAIN members : \A i, j \in members[c] : NameOf(i) = NameOf(j) => i = j

FoundingSize == \A c \in DOMAIN members : Cardinality(members[c]) >= Cardinality(Founders)
=============================================================================
