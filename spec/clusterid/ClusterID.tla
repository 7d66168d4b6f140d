------------------------------ MODULE ClusterID ------------------------------
(***************************************************************************)
(* To which cluster a node belongs (internal/clusterid). Rules.tla has the *)
(* operators Enter, Admit and Contest, by which a node decides. This       *)
(* module collects their arguments, executes their results, adds the       *)
(* faults, and states the properties.                                      *)
(*                                                                         *)
(* A survey misses any node, and may use reports that are arbitrarily old. *)
(* A node that stops is restarted, but may stay silent for any time.       *)
(***************************************************************************)
EXTENDS OldRules, Machines, TLC

CONSTANT Stories  \* a record of stories: see Machines.tla

\* A mutant names a story here, in which the nodes follow the rules of release 234cdcbd.
OldStory == ""
Old == OldStory # ""

VARIABLES
    story,      \* the name of a story; it never changes
    setup,      \* Stories[story], which TLC would evaluate again at each use
    stage,      \* "Entering", "Opening", "Founding", "Arriving", "Running" or "Gone"
    disk,       \* see EmptyDisk
    serial,     \* how often the disk was emptied
    withdrawn,  \* whether the node is about to give way; volatile
    proposal,   \* the initial members that an empty founder offers; volatile
    heard,      \* the reports that the current survey has so far; volatile
    left,       \* the reports that others have left at the node; volatile
    faults,     \* those that may still happen
    turn,       \* 0, or the node that takes the next step once it is calm
    seen,       \* history: the clusters in whose place the node must not serve
    stoppedFor, \* history: the other clusters in the survey that has stopped the node
    wronged,    \* history: whether a node has stopped without a cause in its configuration
    kept        \* history: the acknowledged writes that only Erase could have removed

volatile == <<stage, withdrawn, proposal, heard, left>>
history == <<seen, stoppedFor, wronged, kept>>
vars == <<story, setup, disk, serial, faults, turn, volatile, history>>

\* Faults have ended, surveys are complete, and clocks and lookups are right.
calm == turn # 0

Machine(n) == setup.machines[n]
Nodes == DOMAIN stage
Address(n) == Machine(n).address
Home(n) == disk[n].home
FirstStage(n) == IF Machine(n).named THEN "Entering" ELSE "Opening"
Listens(n) == stage[n] \in {"Founding", "Arriving", "Running"}
HasIdentity(n) == Exists(disk[n].cluster)

NewDirectory(n) == DirectoryAt(n, serial[n])
ID(n) == IF HasIdentity(n) THEN disk[n].id ELSE IF Machine(n).named THEN NewDirectory(n) ELSE Digit(n)

Init ==
    /\ story \in IF Old THEN {OldStory} ELSE DOMAIN Stories
    /\ setup = Stories[story]
    /\ LET all == DOMAIN setup.machines IN
       /\ stage = [n \in all |-> IF Machine(n).running THEN "Running" ELSE FirstStage(n)]
       /\ disk = [n \in all |-> Machine(n).disk]
       /\ serial = [n \in all |-> IF Exists(Machine(n).disk.cluster) THEN 0 ELSE 1]
       /\ withdrawn = [n \in all |-> FALSE]
       /\ proposal = [n \in all |-> {}]
       /\ heard = [n \in all |-> {}]
       /\ left = [n \in all |-> {}]
       /\ seen = [n \in all |-> {}]
       /\ stoppedFor = [n \in all |-> {}]
       /\ kept = UNION {Machine(n).disk.data : n \in all}
    /\ faults = setup.faults
    /\ turn = IF setup.calm THEN Min(Nodes) ELSE 0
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
    /\ UNCHANGED <<story, setup, serial, faults, volatile, history>>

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
       /\ UNCHANGED <<story, setup, serial, faults, volatile, seen, stoppedFor, wronged>>

-----------------------------------------------------------------------------
\* Collecting the arguments of Decide

\* An empty host without a name describes the cluster that it would found.
ClusterOf(n) ==
    IF HasIdentity(n) \/ Machine(n).named THEN disk[n].cluster
    ELSE [NoCluster EXCEPT !.nodes = DOMAIN Machine(n).peers]

\* machine and home are history.
Report(n) ==
    [id |-> ID(n), address |-> Address(n), cluster |-> ClusterOf(n), quorum |-> HasQuorum(n),
     name |-> IF Machine(n).named THEN Digit(n) ELSE 0, founders |-> Machine(n).founders,
     seeds |-> Machine(n).seeds, proposal |-> proposal[n], met |-> disk[n].met,
     untried |-> disk[n].untried, committed |-> disk[n].log, voters |-> disk[n].log.voters,
     founded |-> disk[n].founded, withdrawn |-> withdrawn[n],
     entering |-> stage[n] = "Entering", predecessor |-> 0, lastSeen |-> 0,
     sought |-> FALSE, listed |-> FALSE, expects |-> FALSE, stale |-> FALSE,
     machine |-> n, home |-> Home(n)]

Calls(m, n) == Address(n) \in Machine(m).dns

\* Named nodes exchange cards with their seeds, with the neighbors of those, and
\* with callers, unless these have the data and the seeds of another cluster.
Cards(n, answer) ==
    LET responding == {m \in Nodes \ {n} : stage[m] \in {"Entering", "Arriving", "Running"}}
        seeded == {m \in responding : Address(m) \in answer}
        stranger(m) == /\ HasIdentity(m)
                       /\ ~Equal(disk[m].cluster, disk[n].cluster)
                       /\ Machine(m).seeds \cap Machine(n).seeds = {}
        reached(m) == \/ \E s \in seeded : m = s \/ Connected(s, m)
                      \/ Calls(m, n) /\ ~stranger(m)
                      \/ Connected(n, m)
    IN {[Report(m) EXCEPT !.listed = m \in seeded] : m \in {m \in responding : reached(m)}}

HasStopped(m, n) == \E p \in disk[n].yieldedTo \cup disk[n].rejectedBy : p.address = Address(m)

\* Whether a host has m among its Peers. An empty one takes any node ID.
AmongPeers(n, m) ==
    /\ ~Machine(n).named
    /\ \/ Has(Machine(n).peers, m)
       \/ ~HasIdentity(n) /\ \E id \in DOMAIN Machine(n).peers : Machine(n).peers[id] = Address(m)

\* The node ID under which m knows the name of n, if that is the only founder of both.
\* The caller m has it from its seeds or its stored addresses.
Predecessor(n, m) ==
    LET known == disk[m].cluster.directories
        namesakes == {id \in DOMAIN known : Digit(known[id] \div 10) = Digit(n)}
        calls == Calls(m, n) \/ \E id \in DOMAIN Machine(m).peers : Machine(m).peers[id] = Address(n)
    IN IF calls /\ namesakes # {} /\ Machine(n).founders = {Digit(n)} /\ Machine(m).founders = {Digit(n)}
       THEN CHOOSE id \in namesakes : \A other \in namesakes : other <= id
       ELSE 0

\* The other node ID for which m dials n, which has no name and has never had a peer.
Mistaken(n, m) ==
    LET dialed == {id \in disk[m].log.voters \cap DOMAIN Machine(m).peers : Machine(m).peers[id] = Address(n)}
        alone == Machine(n).dynamic /\ Listens(n) /\ DOMAIN disk[n].cluster.directories = {ID(n)}
    IN IF ~Machine(n).named /\ alone /\ dialed \ {ID(n)} # {} THEN Min(dialed \ {ID(n)}) ELSE 0

\* When a data directory was last seen, as n is told. A directory that n has lost, or
\* whose machine is not in the story, was gone before any new one was created.
LastSeen(n, directory) ==
    LET machine == directory \div 10 IN
    IF directory = 0 THEN 0
    ELSE IF machine \notin Nodes \/ (machine = n /\ directory # Presents(n)) THEN Now - 1
    ELSE Now

\* What the host n learns from the host m. Only a rival has a name and seeds.
Describe(n, m, answer) ==
    LET rival == Machine(n).named /\ Rivals(disk[m].cluster, disk[n].cluster)
        seeded == rival /\ Address(m) \in answer
        predecessor == IF Old THEN 0 ELSE IF rival THEN Predecessor(n, m) ELSE Mistaken(n, m)
        byName == seeded \/ (rival /\ (predecessor # 0 \/ (Old /\ Calls(m, n))))
        sighting(id) == LastSeen(n, Directory(disk[m].cluster, id))
    IN [Report(m) EXCEPT
          !.sought = AmongPeers(n, m) \/ Dials(n, m),
          !.listed = AmongPeers(n, m) \/ seeded,
          !.expects = Has(Machine(m).peers, n),
          !.predecessor = predecessor,
          !.lastSeen = IF sighting(predecessor) > sighting(ID(n)) THEN sighting(predecessor) ELSE sighting(ID(n)),
          !.name = IF byName THEN @ ELSE 0,
          !.seeds = IF byName THEN @ ELSE {}]

\* Hosts survey their peers and callers, those that have stopped them before, and
\* any node that a peer knows under their own node ID.
Descriptions(n, answer) ==
    LET listening == {m \in Nodes \ {n} : Listens(m)}
        namesake(m) == /\ ID(m) = ID(n)
                       /\ \E p \in listening : Dials(n, p) /\ (Dials(p, m) \/ Connected(p, m))
        reached(r) == \/ r.sought \/ r.listed \/ r.name # 0 \/ r.predecessor # 0
                      \/ r.expects /\ Listens(n)
                      \/ HasStopped(r.machine, n)
                      \/ namesake(r.machine)
    IN {r \in {Describe(n, m, answer) : m \in listening} : reached(r)}

Reports(n, at, answer) ==
    IF at \in {"Entering", "Arriving", "Replicating"} THEN Cards(n, answer) ELSE Descriptions(n, answer)

\* A wrong clock makes the other clusters older or younger than all.
Dated(n, R) ==
    IF calm \/ setup.clocks = {} THEN {R}
    ELSE {{IF r.home = Home(n) THEN r ELSE [r EXCEPT !.founded = time] : r \in R} : time \in setup.clocks}

\* Adds the reports of the machines that R lacks.
Fill(R, more) == R \cup {r \in more : \A s \in R : s.machine # r.machine}

\* A model may assume that some surveys do not happen.
Assumed(n, R) == TRUE

Surveys(n, at, answer) ==
    LET all == Reports(n, at, answer)
        complete(R) == IF at = "Replicating" THEN R ELSE Fill(Fill(heard[n], R), left[n])
    IN {R \in UNION {Dated(n, complete(R)) : R \in IF calm THEN {all} ELSE SUBSET all} : Assumed(n, R)}

Facts(n, at, self, answer, R) ==
    [stage |-> IF at = "Founding" THEN "Running" ELSE at,
     self |-> [self EXCEPT !.quorum = @ \/ (at = "Opening" /\ disk[n].log.voters = {ID(n)})],
     named |-> Machine(n).named, dynamic |-> Machine(n).dynamic,
     seeds |-> Cardinality(answer), blind |-> Machine(n).named /\ answer = {} /\ R = {},
     selfSeeded |-> Address(n) \in answer, moved |-> disk[n].moved, wiped |-> disk[n].wiped,
     removed |-> disk[n].removed, outdated |-> disk[n].outdated, log |-> disk[n].log,
     unconfirmed |-> disk[n].outside \in {"deliverable", "unknown"},
     deliverable |-> disk[n].outside = "deliverable",
     empty |-> ~HasIdentity(n), founding |-> at = "Founding", created |-> disk[n].created,
     members |-> {ID(n)} \cup IF HasIdentity(n) THEN disk[n].log.voters ELSE self.cluster.nodes,
     presumed |-> Machine(n).dynamic /\ at = "Opening", copyOf |-> disk[n].copyOf,
     rejectedBy |-> disk[n].rejectedBy, yieldedTo |-> disk[n].yieldedTo]

\* The stages at which a node decides next.
Due(n) ==
    IF stage[n] = "Gone" THEN {}
    ELSE IF stage[n] = "Running" /\ Machine(n).named THEN {"Running", "Replicating"}
    ELSE {stage[n]}

Decided(f, R) == [facts |-> f, reports |-> R, decision |-> IF Old THEN OldDecide(f, R) ELSE Decide(f, R)]

\* All that a node may decide now. An empty answer is a lookup that has failed.
Decisions(n, at) ==
    LET self == Report(n)
        answers == {Machine(n).dns} \cup IF calm THEN {} ELSE Machine(n).lookups
    IN UNION {{Decided(Facts(n, at, self, answer, R), R) : R \in Surveys(n, at, answer)} : answer \in answers}

\* The test of internal/clusterid compares these with the Go function, in each state.
AllDecisions == UNION {UNION {Decisions(n, at) : at \in Due(n)} : n \in IF calm THEN {turn} ELSE Nodes}

\* A survey receives a report, and goes on. Only those of other clusters, and those
\* that a node gets before it runs, are worth the additional states.
Hear(n) ==
    /\ stage[n] # "Gone"
    /\ Cardinality(UNION {{<<m, r.machine>> : r \in heard[m]} : m \in Nodes}) < setup.delays
    /\ \E r \in Fill(heard[n], Reports(n, stage[n], Machine(n).dns) \cup left[n]) \ heard[n] :
         /\ stage[n] = "Running" => r.home # Home(n)
         /\ heard' = [heard EXCEPT ![n] = @ \cup {r}]
    /\ UNCHANGED <<story, setup, disk, serial, faults, stage, withdrawn, proposal, left, history>>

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

\* The node's own configuration leads to a cluster of the same deployment, or most
\* of its addresses lead to other clusters. Or it is alone, and its former cluster runs.
HasCause(n, R) ==
    LET listed == {r \in Others(n, R) : r.listed}
        addresses == IF Machine(n).named THEN Machine(n).dns ELSE DOMAIN Machine(n).peers
    IN \/ \E r \in listed : SameOwner(n, r.machine)
       \/ 2 * Cardinality(listed) > Cardinality(addresses)
       \/ AlwaysAlone(n) /\ \E r \in Others(n, R) : r.quorum /\ WasMember(n, r.machine)

\* The clusters of its deployment that a node meets before it has connected to most
\* initial members, or that introduce themselves to a new cluster. Later, those whose
\* member it was until it lost its disk, unless the sender has lost its own since.
Meets(n, R) ==
    {r.home : r \in {r \in Others(n, R) :
        /\ r.home # 0
        /\ SameOwner(n, r.machine)
        /\ \/ ~IsMajority(disk[n].cluster.nodes, DOMAIN disk[n].cluster.directories)
           \/ r.stale /\ r.cluster.nodes = {r.id} /\ disk[n].founded = Now
           \/ /\ serial[n] > 0
              /\ Directory(r.cluster, ID(n)) \notin {0, Presents(n)}
              /\ Home(r.machine) = r.home}}

Record(n, R, action) ==
    LET ends == action \in {"Stop", "SetAside"}
        healthy == Home(n) # 0 /\ Machine(n).genuine /\ ~disk[n].removed /\ stoppedFor[n] = {}
    IN /\ seen' = [seen EXCEPT ![n] = @ \cup Meets(n, R)]
       /\ wronged' = (wronged \/ (ends /\ healthy /\ ~HasCause(n, R)))
       /\ stoppedFor' = [stoppedFor EXCEPT ![n] =
            IF action = "Stop" THEN @ \cup {r.home : r \in Others(n, R)}
            ELSE IF stage'[n] = "Running" THEN {} ELSE @]
       \* Files that are set aside stay on the disk.
       /\ kept' = IF action = "SetAside" THEN kept \cap UNION {disk'[m].data : m \in Nodes} ELSE kept

-----------------------------------------------------------------------------
\* Executing a decision

\* A place without an address stands for the configured one.
Locate(n, places) ==
    LET located == {p \in places : p.address # 0}
        configured == IDs(places \ located) \cap DOMAIN Machine(n).peers
    IN located \cup {[id |-> id, address |-> Machine(n).peers[id]] : id \in configured}

Store(n, d) ==
    [disk[n] EXCEPT
       !.met = IF Exists(d.met) THEN d.met ELSE @,
       !.outdated = @ \/ d.outdated,
       !.wiped = @ \/ d.wiped,
       !.copyOf = IF d.copyOf # 0 /\ ~Machine(n).genuine THEN d.copyOf ELSE @,
       !.rejectedBy = IF d.rejectedBy # {} THEN d.rejectedBy ELSE @,
       !.yieldedTo = IF d.yieldedTo # {} THEN Locate(n, d.yieldedTo) ELSE @]

\* A new data directory of a cluster. It inherits the age of the cluster's nodes.
Create(n, cluster, voters, R) ==
    [EmptyDisk EXCEPT
       !.id = ID(n),
       !.cluster = [cluster EXCEPT !.directories = (ID(n) :> NewDirectory(n)) @@ @],
       !.log.voters = voters,
       !.founded = Min({Now} \cup {r.founded : r \in Of(R, cluster)})]

FoundWith(n, nodes, R) == Create(n, [NoCluster EXCEPT !.nodes = nodes], nodes, R)

Vacates(d) == d.action \in {"SetAside", "Erase"}

NextDisk(n, R, d) ==
    LET stored == Store(n, d) IN
    CASE Vacates(d) -> EmptyDisk
      [] d.action = "Join" -> [Create(n, d.met, {}, R) EXCEPT !.untried = TRUE]
      [] d.action = "Found" -> FoundWith(n, IF Exists(stored.met) THEN stored.met.nodes ELSE IDs(d.peers), R)
      [] d.action \in {"Serve", "Withdraw"} /\ stage[n] = "Opening" ->
            IF HasIdentity(n) THEN [stored EXCEPT !.yieldedTo = {}, !.rejectedBy = {}]
            ELSE FoundWith(n, DOMAIN Machine(n).peers, R)
      [] d.action = "Serve" /\ stage[n] = "Arriving" -> [stored EXCEPT !.moved = FALSE]
      [] OTHER -> stored

\* A founder without peers listens for callers before it runs a group.
IsLoneFounder(n) == DOMAIN Machine(n).peers = {ID(n)} /\ (~HasIdentity(n) \/ disk[n].yieldedTo # {})

\* A node that has not moved passes the stage "Arriving" at once.
NextStage(n, action) ==
    IF stage[n] = "Arriving" /\ action = "Wait" THEN "Arriving"
    ELSE IF action \in {"Wait", "Stop", "SetAside", "Erase", "HandOver"} THEN FirstStage(n)
    ELSE IF stage[n] = "Entering" THEN "Opening"
    ELSE IF stage[n] = "Opening" /\ IsLoneFounder(n) THEN "Founding"
    ELSE IF stage[n] = "Opening" /\ disk[n].moved THEN "Arriving"
    ELSE "Running"

\* The report that n leaves at m, which uses it if n then does not respond.
Left(n, m) == [Describe(m, n, {}) EXCEPT !.stale = TRUE, !.expects = TRUE]

\* A node that was always alone leaves its report in a handshake that a new cluster refuses.
Introduce(n) == \E m \in Nodes \ {n} :
    /\ Machine(n).dynamic /\ AlwaysAlone(n) /\ HasQuorum(n) /\ ~withdrawn[n]
    /\ Has(Machine(n).peers, m) /\ Listens(m)
    /\ disk[m].founded = Now /\ disk[m].cluster.nodes # disk[n].cluster.nodes
    /\ left' = [left EXCEPT ![m] = Fill({Left(n, m)}, @)]
    /\ UNCHANGED <<story, setup, disk, serial, faults, stage, withdrawn, proposal, heard, history>>

\* A host also leaves its report after a survey. One that withdraws keeps the reports
\* that it has got, for its next survey.
Notify(n, f, d) ==
    LET notified(m) == d.action = "Serve" /\ Listens(m) /\ HasIdentity(n) /\ \E p \in d.notify : p.address = Address(m)
        stale(m) == [Left(n, m) EXCEPT !.quorum = f.self.quorum]
        own == IF d.action = "Withdraw" /\ ~withdrawn[n] THEN left[n] ELSE {}
    IN left' = [m \in Nodes |-> IF m = n THEN own ELSE IF notified(m) THEN Fill({stale(m)}, left[m]) ELSE left[m]]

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

Execute(n, f, R, d) ==
    /\ Vacates(d) => calm \/ serial[n] < 2 \* a bound: missed reports can cause this again and again
    /\ disk' = IF d.action = "HandOver" THEN HandedOver(n, R) ELSE [disk EXCEPT ![n] = NextDisk(n, R, d)]
    /\ serial' = [serial EXCEPT ![n] = IF Vacates(d) THEN @ + 1 ELSE @]
    /\ stage' = [stage EXCEPT ![n] = NextStage(n, d.action)]
    /\ withdrawn' = [withdrawn EXCEPT ![n] = d.action = "Withdraw"]
    /\ proposal' = [proposal EXCEPT ![n] =
         IF d.action # "Wait" THEN {} ELSE IF d.proposal # {} THEN d.proposal ELSE @]
    \* A node that has emptied its directory decides again on the same survey.
    /\ heard' = [heard EXCEPT ![n] = IF Vacates(d) THEN R ELSE {}]
    /\ Notify(n, f, d)
    /\ Record(n, R, d.action)
    /\ UNCHANGED <<story, setup, faults>>

Survey(n) ==
    /\ stage[n] \in Due(n)
    /\ \E x \in Decisions(n, stage[n]) : Execute(n, x.facts, x.reports, x.decision)

LogVerdicts(n) ==
    IF "Replicating" \in Due(n) THEN {x \in Decisions(n, "Replicating") : x.decision.action # "Serve"} ELSE {}

ReadLog(n) == \E x \in LogVerdicts(n) : Execute(n, x.facts, x.reports, x.decision)

-----------------------------------------------------------------------------
\* Faults

Strikes(kind, n) ==
    LET free == {fault \in faults : fault[1] = "any"}
        fault == IF <<kind, n>> \in faults THEN <<kind, n>> ELSE <<"any", Cardinality(free)>>
    IN fault \in faults /\ stage[n] # "Gone" /\ faults' = faults \ {fault}

Restart(n, next) ==
    /\ stage' = [stage EXCEPT ![n] = next]
    /\ withdrawn' = [withdrawn EXCEPT ![n] = FALSE]
    /\ proposal' = [proposal EXCEPT ![n] = {}]
    /\ heard' = [heard EXCEPT ![n] = {}]
    /\ left' = [left EXCEPT ![n] = {}]

Crash(n) ==
    /\ \/ Listens(n) /\ Strikes("crash", n) /\ Restart(n, FirstStage(n))
       \/ Strikes("vanish", n) /\ Restart(n, "Gone")
    /\ UNCHANGED <<story, setup, disk, serial, history>>

\* The fault may destroy the last copy. If it does so in the middle of a survey,
\* that survey may still report the copy. So does the receipt of a hand-over.
LoseDisk(n) ==
    LET surveying == {m \in Nodes : heard[m] # {} \/ disk[m].outside = "delivered"} IN
    /\ Strikes("lose", n)
    /\ Restart(n, FirstStage(n))
    /\ disk' = [disk EXCEPT ![n] = EmptyDisk]
    /\ serial' = [serial EXCEPT ![n] = @ + 1]
    /\ seen' = [seen EXCEPT ![n] = {}]
    /\ stoppedFor' = [stoppedFor EXCEPT ![n] = {}]
    /\ kept' = kept \cap UNION {disk[m].data : m \in Nodes \ ({n} \cup surveying)}
    /\ UNCHANGED <<story, setup, wronged>>

\* A node acknowledges a write by itself, as it does for a causal key. This counts as
\* a fault, because no other node need ever get it.
WriteOutside(n) ==
    /\ Strikes("write", n)
    /\ stage[n] = "Running" /\ disk[n].outside # "none"
    /\ disk' = [disk EXCEPT ![n].data = @ \cup {OutsideWrite}]
    /\ kept' = kept \cup {OutsideWrite}
    /\ UNCHANGED <<story, setup, serial, volatile, seen, stoppedFor, wronged>>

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
    /\ Restart(n, FirstStage(n))
    /\ UNCHANGED <<story, setup, serial, history>>

-----------------------------------------------------------------------------
Next ==
    /\ ~calm
    /\ \E n \in Nodes :
         \/ Hear(n) \/ Survey(n) \/ ReadLog(n) \/ Handshake(n) \/ Introduce(n) \/ Replicate(n)
         \/ Crash(n) \/ LoseDisk(n) \/ Remove(n) \/ WriteOutside(n)
    /\ UNCHANGED turn

Spec == Init /\ [][Next]_vars

Calm ==
    /\ ~calm
    /\ \A n \in Nodes : heard[n] = {}
    /\ turn' = Min(Nodes)
    /\ faults' = {}
    /\ UNCHANGED <<story, setup, disk, serial, volatile, history>>

\* Once it is calm, the nodes take turns. Weak fairness for each node would allow more
\* schedules, but TLC is far too slow at evaluating ENABLED Survey(n).
PassTurn == calm /\ turn' = IF \E n \in Nodes : n > turn THEN Min({n \in Nodes : n > turn}) ELSE Min(Nodes)

TakeTurn ==
    /\ PassTurn
    /\ IF stage[turn] = "Gone" THEN UNCHANGED <<story, setup, disk, serial, faults, volatile, history>>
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

\* Property 3

\* An initial member does not serve in the place of a cluster that it has met.
NeverFoundsAnother ==
    \A n \in Nodes :
        (stage[n] = "Running" /\ Home(n) # 0 /\ ID(n) \in disk[n].cluster.nodes) =>
            seen[n] \cap kept \subseteq {Home(n)}

SameConfiguration(n, m) ==
    /\ SameOwner(n, m)
    /\ Machine(n).named \/ Machine(n).peers = Machine(m).peers

OneCluster == \A n, m \in Nodes : (SameConfiguration(n, m) /\ Home(n) # Home(m)) => ~(HasQuorum(n) /\ HasQuorum(m))

EndAsOne == <>[](calm => OneCluster)

\* No node that was always alone serves beside a cluster whose member it was, if a
\* majority of that cluster calls it.
NoWipedFounderServes ==
    \A n, m \in Nodes :
        LET callers == {c \in Group(m) : WasMember(n, c) /\ (Calls(c, n) \/ Has(Machine(c).peers, n))}
        IN (AlwaysAlone(n) /\ HasQuorum(n) /\ Home(m) # Home(n) /\ HasQuorum(m)) =>
               ~IsMajority(disk[m].log.voters, {ID(c) : c \in callers})

WipedFounderStops == <>[](calm => NoWipedFounderServes)

\* Property 5

\* Each named node that has started on an empty disk votes in the cluster to which its
\* seeds lead, if that has a quorum, unless it has founded or served in another.
AllHaveJoined ==
    \A n, m \in Nodes :
        (/\ Machine(n).named /\ serial[n] > 0 /\ stage[n] # "Gone"
         /\ Home(n) = 0 /\ ID(n) \notin disk[n].cluster.nodes
         /\ SameOwner(n, m) /\ Calls(n, m)) => ~HasQuorum(m)

ReplacementJoins == <>[](calm => AllHaveJoined)

-----------------------------------------------------------------------------
\* The story of the default model. Three nodes without names have data. Two of
\* them lose their disks, and the third crashes.
TwoLostDisks ==
    LET all == {11, 12, 13}
        machines == [n \in all |-> Numbered("production", n, PeersAt(all), NumberedDisk(n, all, 2))]
    IN [lostDisks |-> [Story(machines) EXCEPT !.faults = {<<"crash", 11>>, <<"lose", 12>>, <<"lose", 13>>}]]
=============================================================================
