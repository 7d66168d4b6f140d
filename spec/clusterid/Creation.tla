------------------------------ MODULE Creation ------------------------------
(***************************************************************************)
(* How an init creates a cluster (internal/creation, host/internal/lobby). *)
(*                                                                         *)
(* Each data directory has a random text, and stands for that text here.   *)
(* A cluster ID is a hash of one text from each initial member, so it is   *)
(* the set of their directories. {} means no cluster.                      *)
(*                                                                         *)
(* A survey is not atomic: a node asks the members one at a time, and      *)
(* decides arbitrarily late. Proof.tla proves the properties for any size. *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS
    Node,    \* node IDs
    Member,  \* the initial members; other nodes join later
    Dir,     \* data directories
    Owner,   \* the node ID of each directory
    Run,     \* the inits that operators may run
    None

ASSUME Member \subseteq Node
ASSUME Owner \in [Dir -> Node]
ASSUME None \notin Run

VARIABLES
    disk,      \* the directory on which a node runs
    cluster,   \* the cluster ID that a directory has stored
    started,   \* the inits that have begun
    accepted,  \* the proposal that an init has accepted
    caller,    \* the init for which a node surveys, or None if it does so by itself
    request,   \* the proposal that this init had accepted when it sent its request
    heard,     \* the other directories that have answered in this survey that they are empty
    creator,   \* history: the init from which a directory has its cluster
    wasEmpty   \* history: the directories on which an empty node has run since an init began

survey == <<caller, request, heard>>
vars == <<disk, cluster, started, accepted, caller, request, heard, creator, wasEmpty>>

TypeOK ==
    /\ disk \in [Node -> Dir]
    /\ cluster \in [Dir -> SUBSET Dir]
    /\ started \subseteq Run
    /\ accepted \in [Run -> SUBSET Dir]
    /\ caller \in [Node -> Run \cup {None}]
    /\ request \in [Node -> SUBSET Dir]
    /\ heard \in [Node -> SUBSET Dir]
    /\ creator \in [Dir -> Run \cup {None}]
    /\ wasEmpty \in [Run -> SUBSET Dir]

Init ==
    /\ disk \in [Node -> Dir]
    /\ \A n \in Node : Owner[disk[n]] = n
    /\ cluster = [d \in Dir |-> {}]
    /\ started = {}
    /\ accepted = [r \in Run |-> {}]
    /\ caller = [n \in Node |-> None]
    /\ request = [n \in Node |-> {}]
    /\ heard = [n \in Node |-> {}]
    /\ creator = [d \in Dir |-> None]
    /\ wasEmpty = [r \in Run |-> {}]

Stored == {d \in Dir : cluster[d] # {}}
Empty == {n \in Node : cluster[disk[n]] = {}}

Answers(n) == heard[n] \cup {disk[n]}
HasAllMembers(D) == \A m \in Member : \E d \in D : Owner[d] = m

BeginSurvey(n, r, id) ==
    /\ caller' = [caller EXCEPT ![n] = r]
    /\ request' = [request EXCEPT ![n] = id]
    /\ heard' = [heard EXCEPT ![n] = {}]

Store(n, id, r) ==
    /\ cluster' = [cluster EXCEPT ![disk[n]] = id]
    /\ creator' = [creator EXCEPT ![disk[n]] = r]
    /\ BeginSurvey(n, None, {})
    /\ UNCHANGED <<disk, started, accepted, wasEmpty>>

-----------------------------------------------------------------------------
\* An operator runs an init. It may end after any step.
Begin(r) ==
    /\ r \notin started
    /\ started' = started \cup {r}
    /\ wasEmpty' = [wasEmpty EXCEPT ![r] = {disk[n] : n \in Empty \cap Member}]
    /\ UNCHANGED <<disk, cluster, accepted, survey, creator>>

\* Each request of an init, to any member, starts a survey.
Request(n, r) ==
    /\ r \in started
    /\ BeginSurvey(n, r, accepted[r])
    /\ UNCHANGED <<disk, cluster, started, accepted, creator, wasEmpty>>

\* Member m answers that it is empty. Any other answer only makes n wait.
Hear(n, m) ==
    /\ m \in Empty
    /\ \A d \in Answers(n) : Owner[d] # m
    /\ heard' = [heard EXCEPT ![n] = @ \cup {disk[m]}]
    /\ UNCHANGED <<disk, cluster, started, accepted, caller, request, creator, wasEmpty>>

\* The node proposes an ID. An init accepts only its first proposal.
Propose(n) ==
    /\ caller[n] \in Run
    /\ HasAllMembers(Answers(n))
    /\ accepted[caller[n]] = {}
    /\ accepted' = [accepted EXCEPT ![caller[n]] = Answers(n)]
    /\ BeginSurvey(n, None, {})
    /\ UNCHANGED <<disk, cluster, started, creator, wasEmpty>>

\* Another survey has given the ID that the init has accepted.
Create(n) ==
    /\ request[n] = Answers(n)
    /\ Store(n, Answers(n), caller[n])

\* A member takes the cluster of a node that has recorded its directory. The
\* report may be old, so d need not be in use any more.
Take(n, d) ==
    /\ disk[n] \in cluster[d]
    /\ Store(n, cluster[d], creator[d])

Join(n, d) ==
    /\ n \notin Member
    /\ Store(n, cluster[d], creator[d])

\* A node restarts on the same directory, on a new one because its disk is lost
\* or not mounted, or on an earlier one that is mounted again.
Restart(n, d) ==
    /\ Owner[d] = n
    /\ disk' = [disk EXCEPT ![n] = d]
    /\ BeginSurvey(n, None, {})
    /\ wasEmpty' = [r \in Run |->
         IF r \in started /\ n \in Member /\ d \notin Stored THEN wasEmpty[r] \cup {d} ELSE wasEmpty[r]]
    /\ UNCHANGED <<cluster, started, accepted, creator>>

Next ==
    \/ \E r \in Run : Begin(r)
    \/ \E n \in Empty \cap Member :
         \/ \E r \in Run : Request(n, r)
         \/ \E m \in Member : Hear(n, m)
         \/ Propose(n)
         \/ Create(n)
    \/ \E n \in Empty, d \in Stored : Take(n, d) \/ Join(n, d)
    \/ \E n \in Node, d \in Dir : Restart(n, d)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* A node serves only the cluster that its directory has stored.

OneClusterPerInit == \A d, e \in Stored : creator[d] = creator[e] => cluster[d] = cluster[e]

OnlyAnInitCreates == \A d \in Stored : creator[d] \in started

\* So an init creates nothing while one member keeps the data that it had before.
AllMembersWereEmpty == \A d \in Stored, r \in Run : creator[d] = r => HasAllMembers(wasEmpty[r])

OnePerNode(D) == \A d, e \in D : Owner[d] = Owner[e] => d = e

SameDisksSameCluster ==
    \A d, e \in Stored : \A r, s \in Run :
        (creator[d] = r /\ creator[e] = s /\ OnePerNode(wasEmpty[r] \cup wasEmpty[s])) => cluster[d] = cluster[e]

\* An initial member that has lost its disk never serves that cluster again.
OneDirectoryPerMember ==
    \A d, e \in Stored : (cluster[d] = cluster[e] /\ Owner[d] = Owner[e] /\ Owner[d] \in Member) => d = e

ClusterIsKept == [][\A d \in Stored : cluster'[d] = cluster[d]]_vars

-----------------------------------------------------------------------------
\* In the models, node 1 has the directories 11, 12 and so on.
SmallOwner == [d \in Dir |-> d \div 10]
=============================================================================
