-------------------------------- MODULE Rules --------------------------------
(***************************************************************************)
(* The function Decide of internal/clusterid. f has a node's facts, and R  *)
(* the reports of one survey. Operators and fields have the names of the   *)
(* Go code, and 0 stands for an empty name, address or directory ID.       *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

\* The origins of a cluster.
Founded == 0
Restored == 1
Recovered == 2

NoCluster == [origin |-> Founded, nodes |-> {}, directories |-> <<>>]

Min(S) == CHOOSE x \in S : \A y \in S : x <= y
IsMajority(all, some) == 2 * Cardinality(all \cap some) > Cardinality(all)

-----------------------------------------------------------------------------
\* report.go

Exists(c) == c.nodes # {}
Knows(c, id) == id \in DOMAIN c.directories
Directory(c, id) == IF Knows(c, id) THEN c.directories[id] ELSE 0

Equal(a, b) ==
    /\ a.origin = b.origin
    /\ a.nodes = b.nodes
    /\ LET both == {id \in a.nodes : Knows(a, id) /\ Knows(b, id)}
       IN both = {} \/ \E id \in both : a.directories[id] = b.directories[id]

Rivals(a, b) == Exists(a) /\ Exists(b) /\ ~Equal(a, b)
Twin(a, b) == a.origin # Founded /\ a.origin = b.origin /\ Rivals(a, b)
Established(c) == c.origin # Founded \/ IsMajority(c.nodes, DOMAIN c.directories)

\* The order of Cluster.key.
KeyBefore(a, b) ==
    IF a.origin # b.origin THEN a.origin < b.origin
    ELSE IF a.nodes # b.nodes THEN Min((a.nodes \ b.nodes) \cup (b.nodes \ a.nodes)) \in a.nodes
    ELSE Directory(a, Min(a.nodes)) < Directory(b, Min(b.nodes))

SharesSeed(a, b) == a.seeds = {} \/ b.seeds = {} \/ a.seeds \cap b.seeds # {}
IsRelated(r, member) == SharesSeed(r, member) \/ r.id \in member.cluster.nodes
DirectoryOf(r) == Directory(r.cluster, r.id)
KnewOtherDirectory(r, of) == Knows(r.cluster, of.id) /\ r.cluster.directories[of.id] # DirectoryOf(of)
RestoredAlone(r) == r.cluster.origin # Founded /\ r.cluster.nodes = {r.id}
Recoveries(r) == IF r.cluster.origin = Recovered THEN 1 ELSE 0

IDs(R) == {r.id : r \in R}
Places(R) == {[id |-> r.id, address |-> r.address] : r \in R}
Of(R, c) == {r \in R : Equal(r.cluster, c)}
Led(R, c) == \E r \in R : r.quorum /\ Equal(r.cluster, c)
Prefer(R, matching) == IF matching = {} THEN R ELSE matching
First(R) == CHOOSE r \in R : \A s \in R : r.id < s.id \/ (r.id = s.id /\ r.address <= s.address)

\* A decision. Only a stop has a reason.
Do(action) ==
    [action |-> action, reason |-> "", peers |-> {}, notify |-> {}, met |-> NoCluster,
     proposal |-> {}, outdated |-> FALSE, copyOf |-> 0, rejectedBy |-> {}, yieldedTo |-> {},
     wiped |-> FALSE]
Stop(reason) == [Do("Stop") EXCEPT !.reason = reason]

-----------------------------------------------------------------------------
\* enter.go: a named node before its host opens

Named(f, R, name) == {r \in R \cup {f.self} : r.name = name}

Defects(f, R) ==
    /\ f.self.untried
    /\ ~Led(R, f.self.cluster)
    /\ \E r \in R : /\ r.quorum
                    /\ IF RestoredAlone(f.self) THEN Twin(r.cluster, f.self.cluster)
                       ELSE r.listed /\ SharesSeed(r, f.self)

StartRestored(f, R) ==
    LET earlier == {r \in R : Twin(r.cluster, f.self.cluster) /\ (~r.untried \/ r.name < f.self.name)}
        met == IF earlier = {} THEN f.self.met ELSE First(earlier).cluster
    IN IF Exists(met) THEN [Do("Wait") EXCEPT !.met = met] ELSE Do("Serve")

Candidates(f, R) ==
    LET all == {r \in R : Exists(r.cluster)}
        seeded == Prefer(all, {r \in all : \E s \in Of(all, r.cluster) : SharesSeed(f.self, s)})
    IN Prefer(seeded, {r \in seeded : Led(seeded, r.cluster)})

Found(f, R) ==
    LET all == R \cup {f.self}
        founders == {r \in all : r.name \in f.self.founders}
    IN IF Cardinality(Named(f, R, f.self.name)) > 1 THEN Do("Wait")
       ELSE IF f.self.id \in f.self.met.nodes THEN Do("Found")
       ELSE IF \/ \E r \in all : Exists(r.met)
               \/ f.blind
               \/ f.self.name \notin f.self.founders
               \/ \E name \in f.self.founders : Cardinality(Named(f, R, name)) # 1
               \/ \E r \in founders : r.founders # f.self.founders
            THEN Do("Wait")
       ELSE IF \E r \in founders : r.proposal # IDs(founders)
            THEN [Do("Wait") EXCEPT !.proposal = IDs(founders)]
       ELSE [Do("Found") EXCEPT !.peers = Places(founders)]

EnoughSeedsLeadTo(f, R, members) ==
    LET seeded == Cardinality({r \in members : r.listed})
        waiting == {r \in R : r.listed /\ ~Exists(r.cluster) /\ r.name \notin r.founders}
        joiners == Cardinality(waiting) + IF f.selfSeeded THEN 1 ELSE 0
    IN IF f.self.name \in f.self.founders THEN 2 * seeded > f.seeds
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
    ELSE IF f.yieldedTo # {} /\ f.seeds = 0 THEN Do("Wait")
    ELSE IF f.self.untried /\ RestoredAlone(f.self) /\ Recoveries(f.self) = 0 THEN StartRestored(f, R)
    ELSE Do("Serve")

-----------------------------------------------------------------------------
\* arrive.go: a named node whose host listens, but runs no group yet

Arrive(f, R) ==
    IF ~f.moved \/ f.members = {f.self.id} \/ f.self.committed.voters = {f.self.id} THEN Do("Serve")
    ELSE IF \E r \in Of(R, f.self.cluster) : ~r.entering THEN Do("Serve")
    ELSE Do("Wait")

-----------------------------------------------------------------------------
\* admit.go, rivals.go and wiped.go: a host

FoundedApart(f, r) ==
    \/ r.cluster.origin # f.self.cluster.origin
    \/ Twin(r.cluster, f.self.cluster)
    \/ IF f.dynamic THEN r.cluster.nodes # f.self.cluster.nodes ELSE f.self.id \notin r.cluster.nodes

IsAlly(f, r) ==
    /\ r.id # f.self.id
    /\ ~FoundedApart(f, r)
    /\ ~KnewOtherDirectory(r, f.self)
    /\ ~KnewOtherDirectory(f.self, r)

IsForeign(f, r) ==
    IF r.id = f.self.id THEN r.listed /\ DirectoryOf(r) # DirectoryOf(f.self) ELSE ~IsAlly(f, r)

IsMember(f, r) == r.sought /\ r.id \in f.members

Remembers(f, r) == \E p \in f.yieldedTo : p.address = r.address

Original(f, R) ==
    LET same == {r \in R : r.id = f.self.id /\ DirectoryOf(r) = DirectoryOf(f.self)}
    IN IF f.stage = "Opening" /\ ~f.empty /\ same # {} THEN First(same).address ELSE f.copyOf

MayHaveData(f, R) ==
    /\ ~f.founding
    /\ \/ ~f.empty /\ Established(f.self.cluster)
       \/ \E r \in R : IsAlly(f, r) /\ Established(r.cluster)

TookOver(later, earlier) ==
    /\ later.cluster.origin = earlier.cluster.origin
    /\ ~RestoredAlone(later)
    /\ KnewOtherDirectory(earlier, later)
    /\ ~KnewOtherDirectory(later, earlier)

Extends(later, earlier) ==
    /\ later.cluster.origin = Founded
    /\ earlier.id \in later.cluster.nodes
    /\ later.id \notin earlier.cluster.nodes

Replaces(f, R, r) ==
    \E witness \in {f.self} \cup {a \in R : IsAlly(f, a)} :
        \/ Knows(witness.cluster, r.id) /\ witness.cluster.origin # r.cluster.origin
        \/ KnewOtherDirectory(witness, r)

Misdirected(f, R, r) ==
    /\ ~IsMember(f, r)
    /\ KnewOtherDirectory(r, f.self)
    /\ \E other \in R : other.id = f.self.id /\ ~KnewOtherDirectory(r, other)

LeadsTo(f, rival) ==
    LET related == Cardinality({r \in rival : SharesSeed(f.self, r)})
        wasMember(r) == Knows(f.self.cluster, r.id) /\ ~KnewOtherDirectory(f.self, r)
    IN IF f.named
       THEN (\E r \in rival : r.seeds = f.self.seeds) \/ (related > 1 /\ 2 * related > f.seeds)
       ELSE \E r \in rival : r.expects \/ (wasMember(r) /\ Recoveries(r) > Recoveries(f.self))

Precedes(f, R, r) ==
    LET prevails == r.listed /\ r.quorum /\ ~r.withdrawn /\ LeadsTo(f, {r}) IN
    /\ IF ~MayHaveData(f, R)
       THEN /\ KnewOtherDirectory(r, f.self) \/ Established(r.cluster)
            /\ \/ f.empty
               \/ IsMember(f, r)
               \/ r.expects /\ (r.sought => f.self.id \in r.voters) /\ r.id \notin f.members
               \/ f.named /\ r.listed /\ SharesSeed(r, f.self)
               \/ ~f.founding /\ Remembers(f, r)
       ELSE IF TookOver(f.self, r) /\ r.founded <= f.created
       THEN prevails \/ (IsMember(f, r) /\ r.expects)
       ELSE r.stale /\ Cardinality(r.voters) = 1 /\ prevails /\ Extends(f.self, r) /\ r.founded <= f.self.founded
    /\ ~Replaces(f, R, r)
    /\ ~Misdirected(f, R, r)

\* The members that reject the node's data directory.
Rejecting(f, R, foreign) ==
    LET restored(r) == r.cluster.origin \notin {Founded, f.self.cluster.origin}
        now == {r \in foreign : /\ IsMember(f, r)
                                /\ ~r.stale
                                /\ f.presumed => r.expects
                                /\ restored(r) \/ KnewOtherDirectory(r, f.self)}
    IN IF now = {} THEN {} ELSE Places(now) \cup {p \in f.rejectedBy : p.id \notin IDs(R)}

StillYields(f, R) ==
    /\ \E p \in f.yieldedTo : \A r \in R : r.address # p.address
    /\ ~\E r \in R : Remembers(f, r) /\ ~IsAlly(f, r) /\ Established(r.cluster)
    /\ ~\E r \in R : IsAlly(f, r) /\ ((r.quorum /\ ~r.withdrawn) \/ (f.empty /\ Established(r.cluster)))

\* After the loss of a disk, any other member may have the data too.
GiveWay(f, to) ==
    LET usedID == f.empty /\ \E r \in to : Knows(r.cluster, f.self.id)
        lostDisk == ~f.named /\ First(to).expects /\ TookOver(f.self, First(to))
        others == IF lostDisk THEN f.members \ IDs(to \cup {f.self}) ELSE {}
    IN [Stop(IF usedID THEN "used ID" ELSE "gives way") EXCEPT
          !.yieldedTo = Places(to) \cup {[id |-> id, address |-> 0] : id \in others}]

Supersedes(younger, older, founders) ==
    /\ younger.cluster.origin \notin {Founded, older.cluster.origin}
    /\ Cardinality(younger.voters) >= 2
    /\ Cardinality(younger.voters) >= Cardinality(founders)

LosesTo(f, r, rival) ==
    LET older == r.founded <= f.self.founded IN
    /\ LeadsTo(f, rival)
    /\ ~TookOver(r, f.self)
    /\ IF ~older /\ Supersedes(r, f.self, r.founders) THEN TRUE
       ELSE IF older /\ Supersedes(f.self, r, r.founders) THEN FALSE
       ELSE IF Recoveries(r) # Recoveries(f.self) THEN Recoveries(r) > Recoveries(f.self)
       ELSE older

FoundedAlone(f) ==
    /\ f.dynamic
    /\ f.self.cluster.origin = Founded
    /\ f.self.cluster.nodes = {f.self.id}
    /\ DOMAIN f.self.cluster.directories = {f.self.id}

SawMemberSince(f, r) == r.lastSeen >= f.created

MissesThisNode(f, R, r) ==
    /\ r.lastSeen # 0
    /\ ~SawMemberSince(f, r)
    /\ IF r.name # 0 THEN r.predecessor # 0 /\ SharesSeed(r, f.self)
       ELSE /\ f.self.id \in r.voters \/ r.predecessor # 0
            /\ r.expects /\ KnewOtherDirectory(r, f.self) /\ ~Misdirected(f, R, r)

\* The nodes which show that this one was their member until it lost its disk.
FormerCluster(f, R, running) ==
    LET witnesses == {r \in running : MissesThisNode(f, R, r)}
        convincing == {r \in witnesses : /\ IsMajority(r.voters, IDs(Of(witnesses, r.cluster)))
                                         /\ ~\E s \in Of(R, r.cluster) : SawMemberSince(f, s)}
    IN IF FoundedAlone(f) /\ convincing # {} THEN Of(witnesses, First(convincing).cluster) ELSE {}

GiveWayAsWiped(to) == [Stop("wiped") EXCEPT !.yieldedTo = Places(to), !.wiped = TRUE]

\* The next step of a node whose cluster loses to that of winner.
Yield(f, winner, rival, GiveUp(_)) ==
    LET standing == {r \in rival : ~r.withdrawn}
        stands == IsMajority(winner.voters, IDs(standing))
    IN IF stands /\ (f.self.withdrawn \/ f.stage = "Opening") THEN GiveUp(standing)
       ELSE IF stands \/ KeyBefore(winner.cluster, f.self.cluster) THEN Do("Withdraw")
       ELSE Do("Serve")

Contest(f, R, foreign) ==
    LET running == {r \in foreign : r.quorum /\ ~r.stale}
        former == FormerCluster(f, R, running)
        listed == {r \in running : r.listed}
        rival(r) == Of(listed, r.cluster)
        winners == {r \in listed : IsMajority(r.voters, IDs(rival(r))) /\ LosesTo(f, r, rival(r))}
        step(r) == Yield(f, r, rival(r), LAMBDA to : GiveWay(f, to))
        firm == {r \in winners : step(r).action = "Stop"}
        own == f.self.cluster
    IN IF own.origin # Founded /\ ~IsMajority(own.nodes, DOMAIN own.directories) THEN Do("Serve")
       ELSE IF former # {} THEN Yield(f, First(former), former, GiveWayAsWiped)
       ELSE IF firm # {} THEN step(First(firm))
       ELSE IF \E r \in winners : step(r).action = "Withdraw" THEN Do("Withdraw")
       ELSE Do("Serve")

Admit(f, R) ==
    LET original == Original(f, R)
        foreign == {r \in R : IsForeign(f, r)}
        earlier == {r \in foreign : Precedes(f, R, r)}
        rejecting == Rejecting(f, R, foreign)
        reported == {r \in foreign : r.name = 0 /\ (IsMember(f, r) \/ r.expects)}
        outcome == Contest(f, R, foreign)
    IN IF original # 0 THEN [Stop("clone") EXCEPT !.copyOf = original]
       ELSE IF f.wiped THEN Stop("wiped")
       ELSE IF earlier # {} THEN GiveWay(f, earlier)
       ELSE IF IsMajority(f.members, IDs(rejecting)) THEN [Stop("rejected") EXCEPT !.rejectedBy = rejecting]
       ELSE IF StillYields(f, R) THEN Stop("still yields")
       ELSE IF outcome.action = "Stop" THEN outcome
       ELSE [outcome EXCEPT !.notify = Places({r \in reported : r.listed /\ ~LosesTo(f, r, {r})})]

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
      [] f.stage = "Arriving" -> Arrive(f, R)
      [] f.stage = "Replicating" -> CheckLog(f, R)
      [] OTHER -> Admit(f, R)
=============================================================================
