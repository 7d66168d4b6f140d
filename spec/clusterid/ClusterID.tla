------------------------------ MODULE ClusterID ------------------------------
(***************************************************************************)
(* To which cluster a node belongs (internal/clusterid). Rules.tla has the *)
(* operator Decide. This module collects its arguments, executes its       *)
(* result, adds the faults, and states the properties.                     *)
(*                                                                         *)
(* A survey misses any node, and may use reports that are arbitrarily old. *)
(* A node that stops is restarted, but may stay silent for any time.       *)
(***************************************************************************)
EXTENDS Machines, TLC

CONSTANT Stories  \* a record of stories: see Machines.tla

VARIABLES
    story,      \* the name of a story; it never changes
    setup,      \* Stories[story], which TLC would evaluate again at each use
    stage,      \* "Entering", "Opening", "Waiting", "Arriving", "Running" or "Gone"
    disk,       \* see EmptyDisk
    serial,     \* how often the disk was emptied
    accepted,   \* the proposal that the story's init has accepted, or NoID
    heard,      \* the reports that the current survey has so far; volatile
    faults,     \* those that may still happen
    turn,       \* 0, or the node that takes the next step once it is calm
    stoppedFor, \* history: the other clusters in the survey that has stopped the node
    wronged,    \* history: whether a node has stopped without a cause in its configuration
    kept        \* history: the acknowledged writes that only Erase could have removed

volatile == <<stage, heard>>
history == <<stoppedFor, wronged, kept>>
vars == <<story, setup, disk, serial, accepted, faults, turn, volatile, history>>

\* Faults have ended, and surveys are complete.
calm == turn # 0

Machine(n) == setup.machines[n]
Nodes == DOMAIN stage
Address(n) == Machine(n).address
Home(n) == disk[n].home
Listens(n) == stage[n] \in {"Arriving", "Running"}
HasIdentity(n) == Exists(disk[n].cluster)

\* The stage at which a node starts on the disk d.
FirstStage(n, d) ==
    IF Machine(n).named THEN "Entering"
    ELSE IF Exists(d.cluster) \/ Machine(n).creates = "at once" THEN "Opening"
    ELSE "Waiting"

NewDirectory(n) == DirectoryAt(n, serial[n])
ID(n) == IF HasIdentity(n) THEN disk[n].id ELSE IF Machine(n).named THEN NewDirectory(n) ELSE Digit(n)

Init ==
    /\ story \in DOMAIN Stories
    /\ setup = Stories[story]
    /\ LET all == DOMAIN setup.machines IN
       /\ stage = [n \in all |-> IF Machine(n).running THEN "Running" ELSE FirstStage(n, Machine(n).disk)]
       /\ disk = [n \in all |-> Machine(n).disk]
       /\ serial = [n \in all |-> IF Exists(Machine(n).disk.cluster) THEN 0 ELSE 1]
       /\ heard = [n \in all |-> {}]
       /\ stoppedFor = [n \in all |-> {}]
       /\ kept = UNION {Machine(n).disk.data : n \in all}
    /\ accepted = NoID
    /\ faults = setup.faults
    /\ turn = 0
    /\ wronged = FALSE

-----------------------------------------------------------------------------
\* Connections and consensus. A membership change is one step.

Has(addresses, m) == ID(m) \in DOMAIN addresses /\ addresses[ID(m)] = Address(m)

\* A host dials the addresses that it has, and its cluster's nodes behind its seeds.
Dials(n, m) ==
    \/ Has(Machine(n).peers, m)
    \/ Address(m) \in Machine(n).dns /\ Equal(disk[n].cluster, disk[m].cluster)

Presents(n) == Directory(disk[n].cluster, ID(n))
Recognizes(n, m) == Directory(disk[n].cluster, ID(m)) = Presents(m)
Accepts(n, m) == Recognizes(n, m) \/ ~Knows(disk[n].cluster, ID(m))

MayConnect(n, m) ==
    /\ stage[n] = "Running" /\ stage[m] = "Running"
    /\ ID(n) # ID(m)
    /\ ~Differ(disk[n].cluster.id, disk[m].cluster.id)
    /\ disk[n].cluster.origin = disk[m].cluster.origin
    /\ disk[n].cluster.nodes = disk[m].cluster.nodes
    /\ Dials(n, m) \/ Dials(m, n)

Connected(n, m) == Recognizes(n, m) /\ Recognizes(m, n) /\ MayConnect(n, m)
Group(n) == {m \in Nodes : m = n \/ Connected(n, m)}
HasQuorum(n) == stage[n] = "Running" /\ IsMajority(disk[n].log.voters, {ID(m) : m \in Group(n)})

Newcomers(n) == {m \in Nodes : ~Recognizes(n, m) /\ Accepts(n, m) /\ Accepts(m, n) /\ MayConnect(n, m)}

Handshake(n) == \E m \in Newcomers(n) :
    /\ disk' = [disk EXCEPT ![n].cluster.directories = @ @@ (ID(m) :> Presents(m)),
                            ![m].cluster.directories = @ @@ (ID(n) :> Presents(n))]
    /\ UNCHANGED <<story, setup, accepted, serial, faults, volatile, history>>

Leads(n) == HasQuorum(n) /\ \A m \in Group(n) : disk[m].log.index <= disk[n].log.index

HasNews(n) == (disk[n].log.index = 0 \/ \E m \in Group(n) : disk[m].log.index # disk[n].log.index) /\ Leads(n)

\* A leader replicates its log, and admits named nodes in the place of their
\* predecessors. A new cluster acknowledges one write at once.
Replicate(n) ==
    LET group == Group(n)
        log == disk[n].log
        new == IF Machine(n).named THEN {ID(m) : m \in group} \ log.voters ELSE {}
        name(id) == Digit((IF id < 10 THEN Directory(disk[n].cluster, id) ELSE id) \div 10)
        voters == new \cup {id \in log.voters : \A other \in new : name(other) # name(id)}
        next == IF new # {} \/ log.index = 0 THEN [index |-> log.index + 1, voters |-> voters] ELSE log
        home == IF Home(n) # 0 THEN Home(n) ELSE Presents(Min(group))
        data == disk[n].data \cup {home}
        copy(d) == [d EXCEPT !.log = next, !.home = home, !.data = @ \cup data, !.untried = FALSE]
    IN /\ HasNews(n)
       /\ disk' = [m \in Nodes |-> IF m \in group THEN copy(disk[m]) ELSE disk[m]]
       /\ kept' = kept \cup data
       /\ UNCHANGED <<story, setup, accepted, serial, faults, volatile, stoppedFor, wronged>>

-----------------------------------------------------------------------------
\* Collecting the arguments of Decide

\* An empty host without a name describes the cluster that it would create.
ClusterOf(n) ==
    IF HasIdentity(n) \/ Machine(n).named THEN disk[n].cluster
    ELSE [NoCluster EXCEPT
            !.nodes = DOMAIN Machine(n).peers,
            !.directories = IF stage[n] = "Waiting" THEN ID(n) :> NewDirectory(n) ELSE @]

\* machine, home and follows are history.
Report(n) ==
    [id |-> ID(n), address |-> Address(n), cluster |-> ClusterOf(n), quorum |-> HasQuorum(n),
     name |-> IF Machine(n).named THEN Digit(n) ELSE 0, founders |-> Machine(n).founders,
     seeds |-> Machine(n).seeds, ticket |-> NewDirectory(n), met |-> disk[n].met,
     untried |-> disk[n].untried, committed |-> disk[n].log, voters |-> disk[n].log.voters,
     entering |-> stage[n] = "Entering", empty |-> stage[n] = "Waiting",
     sought |-> FALSE, listed |-> FALSE, expects |-> FALSE, voterHere |-> FALSE,
     machine |-> n, home |-> Home(n), follows |-> disk[n].follows]

Calls(m, n) == Address(n) \in Machine(m).dns

\* Named nodes exchange cards with their seeds, with the neighbors of those, and
\* with callers, unless these have the data and the seeds of another cluster.
Cards(n) ==
    LET responding == {m \in Nodes \ {n} : stage[m] \in {"Entering", "Arriving", "Running"}}
        seeded == {m \in responding : Calls(n, m)}
        stranger(m) == /\ HasIdentity(m)
                       /\ ~Equal(disk[m].cluster, disk[n].cluster)
                       /\ Machine(m).seeds \cap Machine(n).seeds = {}
        reached(m) == \/ \E s \in seeded : m = s \/ Connected(s, m)
                      \/ Calls(m, n) /\ ~stranger(m)
                      \/ Connected(n, m)
    IN {[Report(m) EXCEPT !.listed = m \in seeded] : m \in {m \in responding : reached(m)}}

\* Whether a host has m among its Peers. An empty one takes any node ID.
AmongPeers(n, m) ==
    /\ ~Machine(n).named
    /\ \/ Has(Machine(n).peers, m)
       \/ ~HasIdentity(n) /\ \E id \in DOMAIN Machine(n).peers : Machine(n).peers[id] = Address(m)

\* What the host n learns from the host m. Only another cluster behind the seeds has names.
Describe(n, m) ==
    LET seeded == Calls(n, m) /\ Rivals(disk[m].cluster, disk[n].cluster)
        dialed == disk[m].log.voters \cap DOMAIN Machine(m).peers
    IN [Report(m) EXCEPT
          !.sought = AmongPeers(n, m) \/ Dials(n, m),
          !.listed = AmongPeers(n, m) \/ seeded,
          !.expects = Has(Machine(m).peers, n),
          !.voterHere = \E id \in dialed : Machine(m).peers[id] = Address(n),
          !.name = IF seeded THEN @ ELSE 0,
          !.founders = IF seeded THEN @ ELSE {},
          !.seeds = IF seeded THEN @ ELSE {}]

\* Hosts survey their peers and callers, those that have rejected them before, and
\* any node that a peer knows under their own node ID. A host that waits asks only
\* its Peers, and responds only to others that wait.
Descriptions(n) ==
    LET listening == {m \in Nodes \ {n} : Listens(m) \/ (stage[m] = "Waiting" /\ stage[n] = "Waiting")}
        namesake(m) == /\ HasIdentity(n)
                       /\ ID(m) = ID(n)
                       /\ \E p \in listening : Dials(n, p) /\ (Dials(p, m) \/ Connected(p, m))
        reached(r) == \/ r.sought \/ r.listed
                      \/ (r.expects \/ r.voterHere) /\ Listens(n)
                      \/ \E p \in disk[n].rejectedBy : p.address = r.address
                      \/ namesake(r.machine)
    IN {r \in {Describe(n, m) : m \in listening} : reached(r)}

Reports(n, at) == IF at \in {"Entering", "Arriving", "Replicating"} THEN Cards(n) ELSE Descriptions(n)

\* Adds the reports of the machines that R lacks.
Fill(R, more) == R \cup {r \in more : \A s \in R : s.machine # r.machine}

\* A model may assume that some surveys do not happen.
Assumed(n, R) == TRUE

Surveys(n, at) ==
    LET all == Reports(n, at)
        complete(R) == IF at = "Replicating" THEN R ELSE Fill(heard[n], R)
    IN {R \in {complete(R) : R \in IF calm THEN {all} ELSE SUBSET all} : Assumed(n, R)}

Facts(n, at) ==
    [stage |-> at, self |-> Report(n), dynamic |-> Machine(n).dynamic,
     selfCreates |-> Machine(n).creates = "by itself", accepted |-> IF n = setup.init THEN accepted ELSE NoID,
     seeds |-> Cardinality(Machine(n).dns), selfSeeded |-> Calls(n, n), moved |-> disk[n].moved,
     removed |-> disk[n].removed, outdated |-> disk[n].outdated, log |-> disk[n].log,
     unconfirmed |-> disk[n].outside \in {"deliverable", "unknown"},
     deliverable |-> disk[n].outside = "deliverable",
     empty |-> ~HasIdentity(n), members |-> {ID(n)} \cup disk[n].log.voters,
     presumed |-> Machine(n).dynamic /\ at = "Opening", copyOf |-> disk[n].copyOf,
     rejectedBy |-> disk[n].rejectedBy, displaced |-> disk[n].displaced]

\* The stages at which a node decides next.
Due(n) ==
    IF stage[n] = "Gone" THEN {}
    ELSE IF stage[n] = "Running" /\ Machine(n).named THEN {"Running", "Replicating"}
    ELSE {stage[n]}

\* All that a node may decide now.
Decisions(n, at) ==
    LET f == Facts(n, at)
    IN {[facts |-> f, reports |-> R, decision |-> Decide(f, R)] : R \in Surveys(n, at)}

\* The test of internal/clusterid compares these with the Go function, in each state.
AllDecisions == UNION {UNION {Decisions(n, at) : at \in Due(n)} : n \in IF calm THEN {turn} ELSE Nodes}

\* A survey receives a report, and goes on. Only those of other clusters, and those
\* that a node gets before it runs, are worth the additional states.
Hear(n) ==
    /\ stage[n] # "Gone"
    /\ Cardinality(UNION {{<<m, r.machine>> : r \in heard[m]} : m \in Nodes}) < setup.delays
    /\ \E r \in Fill(heard[n], Reports(n, stage[n])) \ heard[n] :
         /\ stage[n] = "Running" => r.home # Home(n)
         /\ heard' = [heard EXCEPT ![n] = @ \cup {r}]
    /\ UNCHANGED <<story, setup, accepted, disk, serial, faults, stage, history>>

-----------------------------------------------------------------------------
\* History. None of these operators looks at the reason of a decision.

SameOwner(n, m) == Machine(n).owner = Machine(m).owner
Others(n, R) == {r \in R : r.home # Home(n) \/ ~SameOwner(n, r.machine)}

\* The cluster of m has had a member on machine n, with a disk that is lost now.
WasMember(n, m) ==
    /\ SameOwner(n, m)
    /\ \E id \in DOMAIN disk[m].cluster.directories :
         disk[m].cluster.directories[id] \in DirectoryAt(n, 0) .. NewDirectory(n) - 1

AlwaysAlone(n) == disk[n].cluster.nodes = {ID(n)} /\ DOMAIN disk[n].cluster.directories = {ID(n)}

\* The node's own configuration leads to the successor of its cluster, or most of its
\* Peers lead to other clusters. Or it was always alone, and its former cluster runs.
HasCause(n, R) ==
    LET listed == {r \in Others(n, R) : r.listed}
    IN \/ \E r \in listed : SameOwner(n, r.machine) /\ r.follows = Home(n)
       \/ ~Machine(n).named /\ 2 * Cardinality(listed) > Cardinality(DOMAIN Machine(n).peers)
       \/ AlwaysAlone(n) /\ \E r \in Others(n, R) : r.quorum /\ WasMember(n, r.machine)

Record(n, R, action) ==
    LET ends == action \in {"Stop", "SetAside"}
        healthy == Home(n) # 0 /\ Machine(n).genuine /\ ~disk[n].removed /\ stoppedFor[n] = {}
    IN /\ wronged' = (wronged \/ (ends /\ healthy /\ ~HasCause(n, R)))
       /\ stoppedFor' = [stoppedFor EXCEPT ![n] =
            IF action = "Stop" THEN @ \cup {r.home : r \in Others(n, R)}
            ELSE IF stage'[n] = "Running" THEN {} ELSE @]
       \* Files that are set aside stay on the disk.
       /\ kept' = IF action = "SetAside" THEN kept \cap UNION {disk'[m].data : m \in Nodes} ELSE kept

-----------------------------------------------------------------------------
\* Executing a decision

Store(n, d) ==
    [disk[n] EXCEPT
       !.met = IF Exists(d.met) THEN d.met ELSE @,
       !.outdated = @ \/ d.outdated,
       !.displaced = @ \/ d.displacedBy # {},
       !.copyOf = IF d.copyOf # 0 /\ ~Machine(n).genuine THEN d.copyOf ELSE @,
       !.rejectedBy = IF d.rejectedBy # {} THEN d.rejectedBy ELSE @]

\* The empty directory becomes one of a cluster.
Enlist(n, cluster, voters) ==
    [EmptyDisk EXCEPT
       !.id = ID(n),
       !.cluster = [cluster EXCEPT !.directories = (ID(n) :> NewDirectory(n)) @@ @],
       !.log.voters = voters]

Vacates(d) == d.action \in {"SetAside", "Erase"}

NextDisk(n, R, d) ==
    LET stored == Store(n, d) IN
    CASE Vacates(d) -> [EmptyDisk EXCEPT !.met = disk[n].cluster]
      [] d.action \in {"Found", "Join"} /\ stage[n] = "Waiting" -> Enlist(n, d.met, d.met.nodes)
      [] d.action = "Found" /\ stage[n] = "Opening" -> Enlist(n, ClusterOf(n), ClusterOf(n).nodes)
      [] d.action = "Found" /\ stage[n] = "Entering" ->
            Enlist(n, [stored.met EXCEPT !.directories = <<>>], stored.met.nodes)
      [] d.action = "Join" /\ stage[n] = "Entering" -> [Enlist(n, d.met, {}) EXCEPT !.untried = TRUE]
      [] d.action = "Serve" /\ stage[n] = "Opening" /\ R # {} -> [stored EXCEPT !.rejectedBy = {}]
      [] d.action = "Serve" /\ stage[n] = "Arriving" -> [stored EXCEPT !.moved = FALSE]
      [] OTHER -> stored

\* A node that has not moved passes the stage "Arriving" at once.
NextStage(n, action) ==
    IF action = "Wait" THEN stage[n]
    ELSE IF action \in {"Stop", "SetAside", "Erase", "HandOver"} THEN FirstStage(n, disk[n])
    ELSE IF stage[n] = "Entering" THEN "Opening"
    ELSE IF stage[n] = "Opening" /\ disk[n].moved THEN "Arriving"
    ELSE "Running"

\* The disks after an attempt to hand over. A report may be old, so only a node that is
\* still a member with a quorum acknowledges. The code forgets a receipt in a crash, and
\* then repeats this step.
HandedOver(n, R) ==
    LET members == {r.machine : r \in {r \in Of(R, disk[n].cluster) : r.quorum /\ r.id = ID(r.machine)}}
        takers == {m \in members : HasQuorum(m)}
    IN [m \in Nodes |->
         IF m \in takers THEN [disk[m] EXCEPT !.data = @ \cup (disk[n].data \cap {OutsideWrite})]
         ELSE IF m = n /\ takers # {} THEN [disk[m] EXCEPT !.outside = "delivered"]
         ELSE disk[m]]

Execute(n, R, d) ==
    /\ Vacates(d) => calm \/ serial[n] < 2 \* a bound: missed reports can cause this again and again
    /\ disk' = IF d.action = "HandOver" THEN HandedOver(n, R) ELSE [disk EXCEPT ![n] = NextDisk(n, R, d)]
    /\ serial' = [serial EXCEPT ![n] = IF Vacates(d) THEN @ + 1 ELSE @]
    /\ stage' = [stage EXCEPT ![n] = NextStage(n, d.action)]
    /\ accepted' = IF n = setup.init /\ accepted = NoID THEN d.proposal ELSE accepted
    \* A node that has emptied its directory decides again on the same survey.
    /\ heard' = [heard EXCEPT ![n] = IF Vacates(d) THEN R ELSE {}]
    /\ Record(n, R, d.action)
    /\ UNCHANGED <<story, setup, faults>>

Survey(n) ==
    /\ stage[n] \in Due(n)
    /\ \E x \in Decisions(n, stage[n]) : Execute(n, x.reports, x.decision)

LogVerdicts(n) ==
    IF "Replicating" \in Due(n) THEN {x \in Decisions(n, "Replicating") : x.decision.action # "Serve"} ELSE {}

ReadLog(n) == \E x \in LogVerdicts(n) : Execute(n, x.reports, x.decision)

-----------------------------------------------------------------------------
\* Faults

Strikes(kind, n) ==
    LET free == {fault \in faults : fault[1] = "any"}
        fault == IF <<kind, n>> \in faults THEN <<kind, n>> ELSE <<"any", Cardinality(free)>>
    IN fault \in faults /\ stage[n] # "Gone" /\ faults' = faults \ {fault}

Restart(n, next) ==
    /\ stage' = [stage EXCEPT ![n] = next]
    /\ heard' = [heard EXCEPT ![n] = {}]

Crash(n) ==
    /\ \/ Listens(n) /\ Strikes("crash", n) /\ Restart(n, FirstStage(n, disk[n]))
       \/ Strikes("vanish", n) /\ Restart(n, "Gone")
    /\ UNCHANGED <<story, setup, accepted, disk, serial, history>>

\* The fault may destroy the last copy. If it does so in the middle of a survey,
\* that survey may still report the copy. So does the receipt of a hand-over.
LoseDisk(n) ==
    LET surveying == {m \in Nodes : heard[m] # {} \/ disk[m].outside = "delivered"} IN
    /\ Strikes("lose", n)
    /\ Restart(n, FirstStage(n, EmptyDisk))
    /\ disk' = [disk EXCEPT ![n] = EmptyDisk]
    /\ serial' = [serial EXCEPT ![n] = @ + 1]
    /\ stoppedFor' = [stoppedFor EXCEPT ![n] = {}]
    /\ kept' = kept \cap UNION {disk[m].data : m \in Nodes \ ({n} \cup surveying)}
    /\ UNCHANGED <<story, setup, accepted, wronged>>

\* A node acknowledges a write by itself, as it does for a causal key. This counts as
\* a fault, because no other node need ever get it.
WriteOutside(n) ==
    /\ Strikes("write", n)
    /\ stage[n] = "Running" /\ disk[n].outside # "none"
    /\ disk' = [disk EXCEPT ![n].data = @ \cup {OutsideWrite}]
    /\ kept' = kept \cup {OutsideWrite}
    /\ UNCHANGED <<story, setup, accepted, serial, volatile, stoppedFor, wronged>>

\* A leader commits the removal of n, which learns of it and stops.
Remove(n) ==
    /\ Machine(n).named
    /\ Strikes("remove", n)
    /\ \E leader \in Group(n) \ {n} :
         LET log == [index |-> disk[leader].log.index + 1, voters |-> disk[leader].log.voters \ {ID(n)}]
             group == Group(leader)
         IN /\ Leads(leader)
            /\ \A m \in group : disk[m].log = disk[leader].log
            /\ IsMajority(log.voters, {ID(m) : m \in group})
            /\ disk' = [m \in Nodes |->
                 IF m \in group THEN [disk[m] EXCEPT !.log = log, !.removed = m = n] ELSE disk[m]]
    /\ Restart(n, FirstStage(n, disk[n]))
    /\ UNCHANGED <<story, setup, accepted, serial, history>>

-----------------------------------------------------------------------------
Next ==
    /\ ~calm
    /\ \E n \in Nodes :
         \/ Hear(n) \/ Survey(n) \/ ReadLog(n) \/ Handshake(n) \/ Replicate(n)
         \/ Crash(n) \/ LoseDisk(n) \/ Remove(n) \/ WriteOutside(n)
    /\ UNCHANGED turn

Spec == Init /\ [][Next]_vars

Calm ==
    /\ ~calm
    /\ \A n \in Nodes : heard[n] = {}
    /\ turn' = Min(Nodes)
    /\ faults' = {}
    /\ UNCHANGED <<story, setup, accepted, disk, serial, volatile, history>>

\* Once it is calm, the nodes take turns. Weak fairness for each node would allow more
\* schedules, but TLC is far too slow at evaluating ENABLED Survey(n).
PassTurn == calm /\ turn' = IF \E n \in Nodes : n > turn THEN Min({n \in Nodes : n > turn}) ELSE Min(Nodes)

TakeTurn ==
    /\ PassTurn
    /\ IF stage[turn] = "Gone" THEN UNCHANGED <<story, setup, accepted, disk, serial, faults, volatile, history>>
       ELSE IF Newcomers(turn) # {} THEN Handshake(turn)
       ELSE IF HasNews(turn) THEN Replicate(turn)
       ELSE IF LogVerdicts(turn) # {} THEN ReadLog(turn)
       ELSE Survey(turn)

FairSpec == Init /\ [][Next \/ Calm \/ TakeTurn]_vars /\ WF_turn(PassTurn)

-----------------------------------------------------------------------------
\* Property 1

NoLastCopyErased == kept \subseteq UNION {disk[n].data : n \in Nodes}

\* Property 2

NoStrangerStops == ~wronged

NoStrangerJoins == \A n, m \in Nodes : ~SameOwner(n, m) => ~Connected(n, m)

\* So many nodes of cluster a have stopped for cluster b that no majority is left.
StoppedFor(a, b) ==
    LET members == {n \in Nodes : Home(n) = a}
        stopped == {n \in members : b \in stoppedFor[n]}
    IN \E n \in stopped : ~IsMajority(disk[n].log.voters, {ID(m) : m \in members \ stopped})

NoMutualStop == \A a, b \in {Home(n) : n \in Nodes} \ {0} : a # b => ~(StoppedFor(a, b) /\ StoppedFor(b, a))

\* No node stops for the cluster that its own has replaced.
SuccessorStays == \A n \in Nodes : (Home(n) # 0 /\ disk[n].follows # 0) => disk[n].follows \notin stoppedFor[n]

\* Property 3. Creation.tla proves it for any size, but is not compared with the code.

\* The node has become an initial member in this story.
IsNew(n) == serial[n] > 0 /\ ID(n) \in disk[n].cluster.nodes

NoStartCreates ==
    \A n \in Nodes : (IsNew(n) /\ Machine(n).creates = "by command") => accepted # NoID /\ disk[n].cluster.id = accepted

\* Whether m is among the initial members in the configuration of n.
Needs(n, m) == SameOwner(n, m) /\ IF Machine(n).named THEN Digit(m) \in Machine(n).founders ELSE Has(Machine(n).peers, m)

\* While one of those has its first disk, no cluster is created, with an init or without.
NeverFoundsAnother ==
    \A n, m \in Nodes : (IsNew(n) /\ Machine(n).creates # "at once" /\ Needs(n, m)) => serial[m] > 0

\* An initial member runs on the directory from which the cluster ID was made.
NoLostMemberReturns ==
    \A n \in Nodes : (IsNew(n) /\ IsFromInit(disk[n].cluster.id)) => disk[n].cluster.id.texts[ID(n)] = NewDirectory(n)

SameConfiguration(n, m) ==
    /\ SameOwner(n, m)
    /\ Machine(n).named \/ Machine(n).peers = Machine(m).peers

OneCluster == \A n, m \in Nodes : (SameConfiguration(n, m) /\ Home(n) # Home(m)) => ~(HasQuorum(n) /\ HasQuorum(m))

EndAsOne == <>[](calm => OneCluster)

\* No node that was always alone serves beside a cluster whose member it was, if a
\* majority of that cluster calls it.
NoWipedFounderServes ==
    \A n, m \in Nodes :
        LET callers == {c \in Group(m) : WasMember(n, c) /\ \E id \in DOMAIN Machine(c).peers : Machine(c).peers[id] = Address(n)}
        IN (AlwaysAlone(n) /\ HasQuorum(n) /\ Home(m) # Home(n) /\ HasQuorum(m)) =>
               ~IsMajority(disk[m].log.voters, {ID(c) : c \in callers})

WipedFounderStops == <>[](calm => NoWipedFounderServes)

\* Property 4

\* Each named node that has started on an empty disk votes in the cluster to which its
\* seeds lead, if that has a quorum, unless it has founded or served in another.
AllHaveJoined ==
    \A n, m \in Nodes :
        (/\ Machine(n).named /\ serial[n] > 0 /\ stage[n] # "Gone"
         /\ Home(n) = 0 /\ ID(n) \notin disk[n].cluster.nodes
         /\ SameOwner(n, m) /\ Calls(n, m)) => ~HasQuorum(m)

ReplacementJoins == <>[](calm => AllHaveJoined)

-----------------------------------------------------------------------------
\* The story of the default model. Three nodes without names have data. Each may
\* lose its disk, one crashes, and an operator runs an init.
LostDisks ==
    LET all == {11, 12, 13}
        machines == [n \in all |-> Numbered("production", n, PeersAt(all), NumberedDisk(n, all))]
        mishaps == {<<"crash", 11>>} \cup {<<"lose", n>> : n \in all}
    IN [lostDisks |-> [Story(machines) EXCEPT !.faults = mishaps, !.init = 12]]
=============================================================================
