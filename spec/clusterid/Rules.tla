-------------------------------- MODULE Rules --------------------------------
(***************************************************************************)
(* The function Decide of internal/clusterid. f has a node's facts, and R  *)
(* the reports of one survey. Operators and fields have the names of the   *)
(* Go code, and 0 stands for an empty name, address or directory ID.       *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

\* An ID is a hash of texts, which are directory IDs here.
NoID == [kind |-> "none", texts |-> <<>>]
ForInit(texts) == [kind |-> "init", texts |-> texts]
ForData(texts) == [kind |-> "data", texts |-> texts]
IsFromInit(id) == id.kind = "init"
Differ(a, b) == a # b /\ ((a # NoID /\ b # NoID) \/ IsFromInit(a) \/ IsFromInit(b))

\* An origin has the ID of the cluster from which the data comes, if that had one.
Founded == [kind |-> "founded", after |-> NoID]
Restored(id) == [kind |-> "restored", after |-> id]
Recovered(id) == [kind |-> "recovered", after |-> id]
Detached == [kind |-> "detached", after |-> NoID]

NoCluster == [id |-> NoID, origin |-> Founded, nodes |-> {}, directories |-> <<>>]

Min(S) == CHOOSE x \in S : \A y \in S : x <= y
IsMajority(all, some) == 2 * Cardinality(all \cap some) > Cardinality(all)

-----------------------------------------------------------------------------
\* report.go

Exists(c) == c.nodes # {}
Knows(c, id) == id \in DOMAIN c.directories
Directory(c, id) == IF Knows(c, id) THEN c.directories[id] ELSE 0

Equal(a, b) ==
    LET bothHaveIDs == a.id # NoID /\ b.id # NoID
        both == {id \in a.nodes : Knows(a, id) /\ Knows(b, id)}
    IN IF bothHaveIDs /\ (a.id = b.id \/ IsFromInit(a.id) \/ IsFromInit(b.id)) THEN a.id = b.id
       ELSE /\ a.origin = b.origin
            /\ a.nodes = b.nodes
            /\ IF both = {} THEN ~bothHaveIDs ELSE \E id \in both : a.directories[id] = b.directories[id]

Rivals(a, b) == Exists(a) /\ Exists(b) /\ ~Equal(a, b)
Twin(a, b) == a.origin # Founded /\ a.origin = b.origin /\ Rivals(a, b)
Established(c) == c.origin # Founded \/ IsMajority(c.nodes, DOMAIN c.directories)

SharesSeed(a, b) == a.seeds \cap b.seeds # {}
IsRelated(r, member) == SharesSeed(r, member) \/ r.id \in member.cluster.nodes
IsFounder(r) == r.name \in r.founders
DirectoryOf(r) == Directory(r.cluster, r.id)
KnewOtherDirectory(r, of) == Knows(r.cluster, of.id) /\ r.cluster.directories[of.id] # DirectoryOf(of)
RestoredAlone(r) == r.cluster.origin # Founded /\ r.cluster.nodes = {r.id}
Recoveries(r) == IF r.cluster.origin.kind \in {"recovered", "detached"} THEN 1 ELSE 0

IDs(R) == {r.id : r \in R}
Places(R) == {[id |-> r.id, address |-> r.address] : r \in R}
Of(R, c) == {r \in R : Equal(r.cluster, c)}
Led(R, c) == \E r \in R : r.quorum /\ Equal(r.cluster, c)
Prefer(R, matching) == IF matching = {} THEN R ELSE matching
First(R) == CHOOSE r \in R : \A s \in R : r.id < s.id \/ (r.id = s.id /\ r.address <= s.address)

\* A decision. Only a stop has a reason.
Do(action) ==
    [action |-> action, reason |-> "", peers |-> {}, proposal |-> NoID, met |-> NoCluster,
     outdated |-> FALSE, copyOf |-> 0, rejectedBy |-> {}, displacedBy |-> {}]
Stop(reason) == [Do("Stop") EXCEPT !.reason = reason]

-----------------------------------------------------------------------------
\* empty.go: a host with a node ID and no data

\* All initial members have answered that they are empty.
Create(f, cluster) ==
    IF f.selfCreates \/ f.accepted = cluster.id THEN [Do("Found") EXCEPT !.met = cluster]
    ELSE [Do("Wait") EXCEPT !.proposal = cluster.id]

MeetCluster(f, withData) ==
    LET awaiting == {r \in withData : Directory(r.cluster, f.self.id) = DirectoryOf(f.self)}
    IN IF awaiting = {} \/ First(awaiting).cluster.nodes # f.self.cluster.nodes THEN Do("Wait")
       ELSE [Do("Join") EXCEPT !.met = First(awaiting).cluster, !.peers = Places(awaiting)]

AwaitCluster(f, R) ==
    LET withData == {r \in R : ~r.empty}
        nodes == f.self.cluster.nodes
        answers(id) == IF id = f.self.id THEN {f.self} ELSE {r \in R : r.id = id /\ r.sought}
        texts == [id \in nodes |-> DirectoryOf(First(answers(id)))]
    IN IF withData # {} THEN MeetCluster(f, withData)
       ELSE IF \E id \in nodes : answers(id) = {} \/ First(answers(id)).cluster.nodes # nodes THEN Do("Wait")
       ELSE Create(f, [NoCluster EXCEPT !.id = ForInit(texts), !.nodes = nodes, !.directories = texts])

FoundedApart(f, r) ==
    LET own == f.self.cluster IN
    IF IsFromInit(own.id) \/ IsFromInit(r.cluster.id) THEN r.cluster.id # own.id
    ELSE IF Differ(r.cluster.id, own.id) THEN ~Equal(r.cluster, own)
    ELSE \/ r.cluster.origin # own.origin
         \/ Twin(r.cluster, own)
         \/ IF f.dynamic THEN r.cluster.nodes # own.nodes ELSE f.self.id \notin r.cluster.nodes

StartAtOnce(f, R) ==
    LET withData == {r \in R : ~r.empty}
    IN IF \E r \in withData : Knows(r.cluster, f.self.id) THEN Stop("used ID")
       ELSE IF \E r \in withData : Established(r.cluster) /\ FoundedApart(f, r) THEN Stop("created apart")
       ELSE Do("Found")

-----------------------------------------------------------------------------
\* enter.go: a named node before its host opens

Named(f, R, name) == {r \in R \cup {f.self} : r.name = name}

Defects(f, R) ==
    /\ f.self.untried
    /\ ~Led(R, f.self.cluster)
    /\ \E r \in R : /\ r.quorum
                    /\ IF RestoredAlone(f.self) THEN Twin(r.cluster, f.self.cluster)
                       ELSE r.listed /\ SharesSeed(r, f.self)

StartsBefore(a, b) == IF IsFounder(a) # IsFounder(b) THEN IsFounder(a) ELSE a.name < b.name

StartRestored(f, R) ==
    LET blocks(r) ==
            IF Twin(r.cluster, f.self.cluster) THEN ~r.untried \/ StartsBefore(r, f.self)
            ELSE Rivals(r.cluster, f.self.cluster) /\ r.name \in f.self.founders /\ SharesSeed(r, f.self)
    IN IF \E r \in R : blocks(r) THEN Do("Wait")
       ELSE IF \E name \in f.self.founders : Named(f, R, name) = {} THEN Do("Wait")
       ELSE Do("Serve")

Candidates(f, R) ==
    LET all == {r \in R : Exists(r.cluster)}
        seeded == Prefer(all, {r \in all : \E s \in Of(all, r.cluster) : SharesSeed(f.self, s)})
    IN Prefer(seeded, {r \in seeded : Led(seeded, r.cluster)})

Found(f, R) ==
    LET all == R \cup {f.self}
        founders == {r \in all : r.name \in f.self.founders}
        tickets == [id \in IDs(founders) |-> (CHOOSE r \in founders : r.id = id).ticket]
    IN IF Cardinality(Named(f, R, f.self.name)) > 1 THEN Do("Wait")
       ELSE IF f.self.id \in f.self.met.nodes THEN Do("Found")
       ELSE IF \/ \E r \in all : Exists(r.met)
               \/ ~IsFounder(f.self)
               \/ \E name \in f.self.founders : Cardinality(Named(f, R, name)) # 1
               \/ \E r \in founders : r.founders # f.self.founders
            THEN Do("Wait")
       ELSE Create(f, [NoCluster EXCEPT !.id = ForInit(tickets), !.nodes = IDs(founders)])

EnoughSeedsLeadTo(f, R, members) ==
    LET seeded == Cardinality({r \in members : r.listed})
        waiting == {r \in R : r.listed /\ ~Exists(r.cluster) /\ ~IsFounder(r)}
        joiners == Cardinality(waiting) + IF f.selfSeeded THEN 1 ELSE 0
    IN IF IsFounder(f.self) THEN 2 * seeded > f.seeds
       ELSE seeded > 0 /\ 2 * seeded + joiners >= f.seeds

Enroll(f, R) ==
    LET members == Candidates(f, R)
        cluster == First(members).cluster
        founded == f.self.id \in cluster.nodes
        met == First(Prefer(members, {r \in members : f.self.id \notin r.cluster.nodes})).cluster
    IN IF members = {} THEN Found(f, R)
       ELSE IF (\A r \in members : ~IsRelated(f.self, r)) /\ ~EnoughSeedsLeadTo(f, R, members) THEN Do("Wait")
       ELSE IF founded /\ Rivals(f.self.met, cluster) /\ ~\E r \in members : r.quorum THEN Do("Wait")
       ELSE IF \/ \E r \in R : r.name = f.self.name /\ ~Rivals(r.cluster, cluster)
               \/ \E r \in members : Rivals(r.cluster, cluster)
            THEN [Do("Wait") EXCEPT !.met = met]
       ELSE [Do(IF founded THEN "Found" ELSE "Join") EXCEPT !.met = met, !.peers = Places(members)]

Enter(f, R) ==
    LET leading == {r \in Of(R, f.self.cluster) : r.quorum}
        led == leading # {}
        current == \E r \in leading : r.committed.index >= f.self.committed.index
    IN
    IF ~Exists(f.self.cluster) THEN Enroll(f, R)
    ELSE IF f.outdated /\ led THEN Do("SetAside")
    ELSE IF f.removed /\ led /\ f.deliverable THEN Do("HandOver")
    ELSE IF f.removed /\ led /\ f.unconfirmed THEN Do("SetAside")
    ELSE IF f.removed /\ current THEN Do("Erase")
    ELSE IF f.removed /\ led THEN Do("SetAside")
    ELSE IF f.removed THEN Do("Wait")
    ELSE IF Defects(f, R) THEN Do("SetAside")
    ELSE IF f.outdated THEN Do("Wait")
    ELSE IF f.self.untried /\ RestoredAlone(f.self) /\ Recoveries(f.self) = 0 THEN StartRestored(f, R)
    ELSE Do("Serve")

-----------------------------------------------------------------------------
\* arrive.go: a named node whose host listens, but runs no group yet

Arrive(f, R) ==
    IF ~f.moved \/ f.members = {f.self.id} \/ f.self.committed.voters = {f.self.id} THEN Do("Serve")
    ELSE IF \E r \in Of(R, f.self.cluster) : ~r.entering THEN Do("Serve")
    ELSE Do("Wait")

-----------------------------------------------------------------------------
\* others.go: the two cases in which a node with data stops for another cluster

MajorityOf(candidates, all) ==
    LET convincing == {r \in candidates : IsMajority(r.voters, IDs(Of(all, r.cluster)))}
    IN IF convincing = {} THEN {} ELSE Of(all, First(convincing).cluster)

Succeeds(f, r) ==
    LET own == f.self.cluster
        descends == own.id # NoID /\ r.cluster.origin.after = own.id
        wasMember == Knows(own, r.id) /\ ~KnewOtherDirectory(f.self, r)
        hasGrown == Cardinality(r.voters) >= 2 /\ Cardinality(r.voters) >= Cardinality(r.founders)
    IN IF r.cluster.origin # Detached /\ Recoveries(r) > Recoveries(f.self) THEN descends \/ wasMember
       ELSE descends /\ hasGrown

Successor(f, foreign) ==
    LET running == {r \in foreign : r.listed /\ r.quorum}
    IN MajorityOf({r \in running : Succeeds(f, r)}, running)

\* The nodes which show that this one was their member until it lost its disk.
FormerCluster(f, foreign) ==
    LET own == f.self.cluster
        alwaysAlone == own.origin = Founded /\ Cardinality(own.nodes) = 1 /\ Cardinality(DOMAIN own.directories) = 1
        isSought(r) == r.voterHere \/ (r.expects /\ f.self.id \in r.voters)
        witnesses == {r \in foreign : r.quorum /\ isSought(r) /\ KnewOtherDirectory(r, f.self)}
    IN IF f.selfCreates /\ alwaysAlone THEN MajorityOf(witnesses, witnesses) ELSE {}

-----------------------------------------------------------------------------
\* admit.go: a host that has a cluster

IsAlly(f, r) ==
    /\ r.id # f.self.id
    /\ ~FoundedApart(f, r)
    /\ ~KnewOtherDirectory(r, f.self)
    /\ ~KnewOtherDirectory(f.self, r)

IsForeign(f, r) ==
    IF r.id = f.self.id THEN r.listed /\ DirectoryOf(r) # DirectoryOf(f.self) ELSE ~IsAlly(f, r)

IsMember(f, r) == r.sought /\ r.id \in f.members

Original(f, R) ==
    LET same == {r \in R : r.id = f.self.id /\ DirectoryOf(r) = DirectoryOf(f.self)}
    IN IF f.stage = "Opening" /\ same # {} THEN First(same).address ELSE f.copyOf

\* The members that reject the node's data directory.
Rejecting(f, R, foreign) ==
    LET restored(r) == r.cluster.origin \notin {Founded, f.self.cluster.origin}
        now == {r \in foreign : /\ IsMember(f, r)
                                /\ f.presumed => r.expects
                                /\ restored(r) \/ KnewOtherDirectory(r, f.self)}
    IN IF now = {} THEN {} ELSE Places(now) \cup {p \in f.rejectedBy : p.id \notin IDs(R)}

Admit(f, R) ==
    LET original == Original(f, R)
        foreign == {r \in R : IsForeign(f, r)}
        successor == Successor(f, foreign)
        former == FormerCluster(f, foreign)
        rejecting == Rejecting(f, R, foreign)
    IN IF original # 0 THEN [Stop("clone") EXCEPT !.copyOf = original]
       ELSE IF f.displaced THEN Stop("displaced")
       ELSE IF successor # {} THEN [Stop("superseded") EXCEPT !.displacedBy = Places(successor)]
       ELSE IF former # {} THEN [Stop("wiped") EXCEPT !.displacedBy = Places(former)]
       ELSE IF IsMajority(f.members, IDs(rejecting)) THEN [Stop("rejected") EXCEPT !.rejectedBy = rejecting]
       ELSE Do("Serve")

-----------------------------------------------------------------------------
\* log.go: a named node that has read its log. Every entry is a membership here.

CheckLog(f, R) ==
    IF Defects(f, R) THEN Stop("defects")
    ELSE IF /\ f.log.voters = {f.self.id}
            /\ \E r \in Of(R, f.self.cluster) : r.committed.index > f.log.index
         THEN [Stop("old copy") EXCEPT !.outdated = TRUE]
    ELSE Do("Serve")

Decide(f, R) ==
    CASE f.stage = "Entering" -> Enter(f, R)
      [] f.stage = "Waiting" -> AwaitCluster(f, R)
      [] f.stage = "Arriving" -> Arrive(f, R)
      [] f.stage = "Replicating" -> CheckLog(f, R)
      [] OTHER -> IF f.empty THEN StartAtOnce(f, R) ELSE Admit(f, R)
=============================================================================
