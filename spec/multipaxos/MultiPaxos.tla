---------------------------- MODULE MultiPaxos ------------------------------
(***************************************************************************)
(* Multi-Paxos (Lamport, "Paxos Made Simple", 2001, section 3), at the     *)
(* grain of the Go package multipaxos: one action for each rule of the     *)
(* code, of the same name, with the storage of each node, the batches of   *)
(* records that are in flight and what waits for them, crashes and         *)
(* recovery.                                                               *)
(*                                                                         *)
(*   MultiPaxosState        votes, storage, messages, what steps settle    *)
(*   MultiPaxosLease        clocks and leases                              *)
(*   MultiPaxosElection     phase 1, once for all slots                    *)
(*   MultiPaxosMembership   changes of the members                         *)
(*   MultiPaxosReplication  proposals, phase 2, the disk                   *)
(*   MultiPaxosRead         reads                                          *)
(*   MultiPaxosSnapshot     snapshots                                      *)
(*                                                                         *)
(* The comment of an action ends with the function that implements it.     *)
(* An action that receives, HandleX, finds a message m for which XArrives. *)
(*                                                                         *)
(* The network may lose, duplicate and reorder: messages is the set of all *)
(* that were ever sent, and one of them is lost by never being received.   *)
(* Timers have no variables: each is pending exactly in the situation that *)
(* needs it, and may fire at any moment.                                   *)
(***************************************************************************)
EXTENDS MultiPaxosReplication, MultiPaxosRead, MultiPaxosSnapshot

\* A node crashes.  Any number of the records in flight, oldest first, have reached its storage.
Crash(i) ==
    LET records == Records(unsynced[i]) IN
    /\ crashes < MaxCrashes
    /\ i \in Crashing
    /\ node[i].up
    /\ \E kept \in 0..Len(records) : disk' = [disk EXCEPT ![i] = Fold(@, SubSeq(records, 1, kept))]
    /\ node' = [node EXCEPT ![i] = Down]
    /\ unsynced' = [unsynced EXCEPT ![i] = << >>]
    /\ crashes' = crashes + 1
    /\ UNCHANGED <<clock, messages, committed, client, reads, rosters, changes>>

\* A node comes back.
\* Go: recoverNode
Recover(i) ==
    /\ ~node[i].up
    /\ node' = [node EXCEPT ![i] = Recovered(i, disk[i])]
    /\ UNCHANGED <<disk, unsynced, clock, messages, ghostVars>>

Init ==
    /\ node = [i \in Servers |-> Recovered(i, InitDisk[i])]
    /\ disk = InitDisk
    /\ unsynced = [i \in Servers |-> << >>]
    /\ messages = {}
    /\ committed = InitCommitted
    /\ client = [c \in Commands |-> << >>]
    /\ reads = [r \in Reads |-> [asked |-> FALSE, from |-> 0, answers |-> {}, failed |-> FALSE]]
    /\ rosters = {FirstRoster} \cup {node[i].roster : i \in {j \in Servers : node[j].roster.index # 0}}
    /\ changes = [c \in DOMAIN Changes |-> {}]
    /\ clock = [i \in Servers |-> 0]
    /\ crashes = 0

\* TLC names an edge by the outermost action whose parameters are constants: so messages are found inside the actions.
Next ==
    \/ \E i \in Servers : LeaderTimeout(i)
    \/ \E i \in Servers : ElectionTimeout(i)
    \/ HandleCanvass
    \/ HandleSupport
    \/ HandlePrepare
    \/ HandlePromise
    \/ HandleReject
    \/ \E i \in Servers : QuorumTimeout(i)
    \/ \E i \in Servers, to \in Servers \cup {None} : TransferLeadership(i, to)
    \/ HandleTakeOver
    \/ \E i \in Servers, c \in Commands : Propose(i, c)
    \/ \E i \in Servers : Flush(i)
    \/ \E i \in Servers : HeartbeatTimeout(i)
    \/ HandleHeartbeat
    \/ HandleHeartbeatResponse
    \/ HandleAccept
    \/ HandleAccepted
    \/ \E i \in Servers : Persist(i)
    \/ \E i \in Servers, r \in Reads : Read(i, r)
    \/ \E i \in Servers, r \in Reads : ForwardRead(i, r)
    \/ HandleReadRequest
    \/ HandleReadResponse
    \/ \E i \in Servers : TakeSnapshot(i)
    \/ HandleSnapshotRequest
    \/ HandleSnapshotResponse
    \/ \E i \in Servers, c \in DOMAIN Changes : ChangeMembers(i, c)
    \/ HandleDismiss
    \/ \E i \in Servers : StartTimeout(i)
    \/ \E i \in Servers : Tick(i)
    \/ \E i \in Servers : Crash(i)
    \/ \E i \in Servers : Recover(i)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(***************************************************************************)
(* What Multi-Paxos promises: what is chosen for a slot stays chosen, what *)
(* clients may rely on, and that it is a replicated log to those who use   *)
(* it.                                                                     *)
(***************************************************************************)

Up == {i \in Servers : node[i].up}
Leaders == {i \in Up : node[i].role = "leader"}

\* Each roster that is chosen is followed by a ballot, whatever MaxRound says.  No model has more than two.
Ballots == {Ballot(r, i) : r \in 1..(MaxRound + 2), i \in Servers}
Snapshots == [index : Nat, handle : {None} \cup Servers]
IsEntry(e) == IF e.origin = None THEN e.value = 0 ELSE e.origin \in Ballots /\ e.value \in {0} \cup Commands
AreEntries(entries) == \A k \in DOMAIN entries : IsEntry(entries[k])
IsVote(v) == IsEntry(v) /\ v.ballot \in {None} \cup Ballots /\ (v.ballot = None => v = NoVote) /\ v.origin <= v.ballot
AreVotes(votes) == \A k \in DOMAIN votes : IsVote(votes[k])

\* What a node and its storage have in common.
IsStored(s) ==
    /\ s.promised \in {None} \cup Ballots
    /\ s.snapshot \in Snapshots
    /\ s.base <= s.snapshot.index
    /\ s.snapshot.index <= s.chosen
    /\ s.chosen <= Last(s)
    /\ AreVotes(s.log)
    /\ \A k \in (s.base + 1)..s.chosen : At(s, k).ballot # None
    /\ s.log # << >> => At(s, Last(s)).ballot # None
    /\ \A k \in DOMAIN s.log : s.log[k].ballot <= s.promised
    /\ s.incoming.snapshot \in Snapshots
    /\ s.incoming.offset \in 0..(SnapshotSize - 1)
    /\ s.incoming.snapshot = NoSnapshot <=> s.incoming.offset = 0

IsRecord(r) ==
    CASE r.kind = "promised" -> r.ballot \in Ballots /\ r.chosen \in Nat
      [] r.kind = "voted"    -> r.ballot \in Ballots /\ r.first > 0 /\ r.entries # << >> /\ AreEntries(r.entries) /\ r.chosen \in Nat
      [] r.kind = "compact"  -> r.snapshot \in Snapshots /\ r.base \in 0..r.snapshot.index
      [] r.kind = "chunk"    -> r.snapshot \in Snapshots /\ r.offset \in 1..(SnapshotSize - 1)
      [] r.kind = "joined"   -> r.life = 1
      [] r.kind = "install"  -> r.snapshot \in Snapshots

\* What leader n knows of a follower.
IsProgress(n, f) ==
    /\ f.match \in 0..n.written
    /\ f.told \in 0..n.chosen
    /\ f.round \in 0..n.round
    /\ f.active \in BOOLEAN /\ f.late \in BOOLEAN /\ f.paused \in BOOLEAN /\ f.stalled \in BOOLEAN
    /\ f.stalled => f.paused
    /\ CASE f.sending = "probe"   -> f.next = 0 /\ f.offset = 0 /\ ~f.paused /\ ~f.late
         [] f.sending = "replicate"  -> f.next \in (f.match + 1)..(n.written + 1) /\ f.offset = 0 /\ ~f.paused
         [] f.sending = "snapshot" -> f.next = 0 /\ f.offset \in 0..(SnapshotSize - 1) /\ ~f.late

IsNode(i, n) ==
    /\ IsStored(n)
    /\ n.role \in {"follower", "canvassing", "preparing", "leader"}
    /\ n.leader \in {None} \cup Servers
    /\ n.role = "leader" <=> n.leader = i
    /\ n.role \in {"canvassing", "preparing"} => n.leader = None
    /\ n.answers \subseteq Servers
    /\ n.role \in {"follower", "leader"} => n.answers = {}
    /\ AreVotes(n.highest)
    /\ n.role # "preparing" => n.highest = << >>
    /\ \A k \in DOMAIN n.proposals : n.proposals[k].index > n.chosen
    /\ n.role = "leader" =>
        /\ n.written \in n.chosen..Last(n)
        /\ Len(n.votes) = n.written - n.chosen
        /\ \A k \in DOMAIN n.votes : n.votes[k] \subseteq n.roster.voters /\ ~(k = 1 /\ IsQuorum2(n, n.votes[k]))
        /\ \A k \in (n.chosen + 1)..(IF n.stop = 0 THEN Last(n) ELSE n.stop) : At(n, k).ballot = n.promised
        /\ n.stop \in {0, n.written} /\ n.change \in 0..Len(Changes)
        /\ n.round \in 0..MaxReadRounds
        /\ n.transfer \in [on : BOOLEAN, to : {None} \cup Others(i)] /\ (n.transfer.on \/ n.transfer = NoTransfer)
        /\ \A k \in DOMAIN n.waiting :
            n.waiting[k] \in [id : Reads, from : Servers, index : 0..Last(n), round : 0..n.round]
        /\ \A j \in Followers(n) : IsProgress(n, n.progress[j])

IsMessage(m) ==
    /\ m.from \in Servers /\ m.to \in Others(m.from)
    /\ m.type \notin {"readRequest", "readResponse", "dismiss"} => m.ballot \in Ballots
    /\ CASE m.type = "canvass"      -> m.chosen \in Nat /\ m.last \in Nat
         [] m.type = "prepare"      -> m.after \in Nat /\ m.succeeds \in {None} \cup Ballots
         [] m.type = "promise"      -> /\ m.more \in BOOLEAN
                                       /\ \A v \in m.votes : v.slot > 0 /\ IsVote(v.vote) /\ v.vote.ballot # None
                                       /\ Cardinality(m.votes) <= MaxEntries
         [] m.type = "accept"       -> /\ m.first \in Nat /\ AreEntries(m.entries) /\ Len(m.entries) <= MaxEntries
                                       /\ (m.first = 0 <=> m.entries = << >>) /\ m.chosen \in Nat
         [] m.type = "accepted"     -> m.after \in Nat /\ m.last \in Nat
         [] m.type = "heartbeat"    -> m.round \in Nat /\ m.ask \in BOOLEAN
         [] m.type = "heartbeatResponse" -> m.round \in Nat
         [] m.type = "snapshotRequest"  -> m.snapshot \in Snapshots /\ m.offset \in 0..(SnapshotSize - 1)
         [] m.type = "snapshotResponse" -> m.snapshot \in Snapshots /\ m.offset \in 0..(SnapshotSize - 1)
         [] m.type = "readRequest"  -> m.id \in Reads
         [] m.type = "readResponse" -> m.id \in Reads /\ m.index \in Nat
         [] m.type \in {"support", "reject", "takeOver", "dismiss"} -> TRUE

TypeOK ==
    /\ \A i \in Servers :
        /\ node[i] = Down \/ IsNode(i, node[i])
        /\ IsStored(disk[i])
        /\ \A k \in DOMAIN unsynced[i] :
            /\ unsynced[i][k].records # << >>
            /\ \A r \in DOMAIN unsynced[i][k].records : IsRecord(unsynced[i][k].records[r])
            /\ \A m \in unsynced[i][k].sends : IsMessage(m) /\ m.from = i
    /\ \A m \in messages : IsMessage(m)
    /\ \A k \in DOMAIN committed : committed[k] \in {0} \cup Commands
    /\ \A c \in Commands : \A a \in DOMAIN client[c] : client[c][a] \subseteq {"applied", "notApplied", "unknown"}
    /\ \A r \in Reads : reads[r].from <= Len(committed)

\* What is in memory is what storage will hold when all that is in flight has arrived there.  Storage may not know yet that
\* a slot is chosen.
MemoryIsDisk ==
    \A i \in Up :
        LET n == node[i]
            d == Fold(disk[i], Records(unsynced[i]))
        IN /\ <<d.promised, d.snapshot, d.base, d.incoming, d.snapshotRoster>> = <<n.promised, n.snapshot, n.base, n.incoming, n.snapshotRoster>>
           /\ d.chosen <= n.chosen
           /\ d.log = IF n.role = "leader" /\ n.stop = 0 THEN UpTo(n, n.written) ELSE n.log

-----------------------------------------------------------------------------
\* Paxos.

\* All votes that were ever asked for: the slot, the ballot and the entry.
Proposed == UNION {{<<m.first + k - 1, m.ballot, m.entries[k]>> : k \in DOMAIN m.entries} : m \in {a \in messages : a.type = "accept"}}

\* In each ballot at most one entry is proposed for a slot.
OneEntryABallot == \A p, q \in Proposed : p[1] = q[1] /\ p[2] = q[2] => p[3] = q[3]

\* The roster that chooses slot k, and those of the voters of a roster that still have the storage of their seat.
RosterOf(k) == CHOOSE r \in rosters : r.index < k /\ \A s \in rosters : s.index < k => s.index <= r.index
Seated(r) == {i \in r.voters : Counts(r, i, Life(i))}

\* Whoever begins a ballot from now on finds what is committed: in each quorum of phase 1, the vote in the highest ballot is
\* for it, or somebody has no votes there any more, and promises nothing to those who do not know it.
CommittedIsFound ==
    \A k \in DOMAIN committed :
        \A Q \in {S \in SUBSET Seated(RosterOf(k)) : Cardinality(S) = Quorums(RosterOf(k))[1]} :
            \/ \E i \in Q : disk[i].base >= k
            \/ \E i \in Q :
                /\ k <= Last(disk[i])
                /\ At(disk[i], k).ballot # None
                /\ At(disk[i], k).value = committed[k]
                /\ \A j \in Q : k <= Last(disk[j]) => At(disk[j], k).ballot <= At(disk[i], k).ballot

\* A leader that nobody has overtaken has all that is committed, unless it stops before.
LeaderHasCommitted ==
    \A i \in Leaders : node[i].stop = 0 /\ (\A j \in Servers : disk[j].promised <= node[i].promised) => Len(committed) <= node[i].written

\* No two nodes take different entries for chosen.
Agreement ==
    \A i \in Up :
        LET n == node[i] IN
        /\ n.chosen <= Len(committed)
        /\ \A k \in (n.base + 1)..n.chosen : At(n, k).value = committed[k]
        /\ \A j \in Up : \A k \in (Max(n.base, node[j].base) + 1)..Min(n.chosen, node[j].chosen) : At(n, k).origin = At(node[j], k).origin

\* Whoever was told of a promise can rely on it, and whoever is asked for one on the proposer's own.
PromiseIsDurable ==
    \A m \in messages : m.type \in {"promise", "prepare", "accepted"} => disk[m.from].promised >= m.ballot

\* A leader can rely on what an acceptor has accepted: it has voted, in that ballot or a later one, or knows what is chosen.
VoteIsDurable ==
    \A m \in messages : m.type = "accepted" =>
        LET d == disk[m.from] IN
        \A k \in (Max(m.after, d.base) + 1)..m.last :
            /\ k <= Last(d)
            /\ At(d, k).ballot >= m.ballot \/ (At(d, k).ballot # None /\ k <= Len(committed) /\ At(d, k).value = committed[k])

-----------------------------------------------------------------------------
\* Members and leases.

\* All nodes agree on where each roster ends, and no leader has asked for votes beyond the end of its own.
RostersAgree ==
    /\ \A r, s \in rosters \ {FirstRoster} : r.follows = s.follows => r = s
    /\ \A i \in Up : node[i].roster.index = RosterOf(node[i].chosen + 1).index
    /\ \A i \in Leaders : LET n == node[i] IN NextRoster(n.roster, UpTo(n, n.written)).index \in {0, n.written}

\* Once the voters of a roster have chosen a slot, a quorum of them has all that came before.  Only then a node takes itself for
\* removed, and a change is done.
Settled == {r \in rosters : r.index < Len(committed)}
LogHasMoved ==
    /\ \A r \in Settled : Cardinality({i \in r.voters : disk[i].chosen >= r.index}) >= Quorums(r)[2]
    /\ \A i \in Up : node[i].removed => \E r \in Settled : i \in r.retired
    /\ \A c \in DOMAIN Changes : "done" \in changes[c] => \E r \in Settled : r.voters = Changes[c].voters /\ r.members = Changes[c].members

\* A leader with a lease knows all that is committed, and has no successor.
LeaseIsExclusive ==
    \A i \in Leaders : HasLease(i) =>
        /\ node[i].chosen = Len(committed)
        /\ \A j \in Leaders : node[j].roster.index >= node[i].roster.index => node[j].promised <= node[i].promised

-----------------------------------------------------------------------------
\* What clients are told.

Attempted(c) == DOMAIN client[c]
ToldOf(c, fate) == {a \in Attempted(c) : fate \in client[c][a]}
Places(log, c) == {k \in DOMAIN log : log[k] = c}

\* Nobody is told both.  What was told to be applied is committed, and what was told not to be never is.
AnswersAreTrue ==
    \A c \in Commands :
        LET places == Cardinality(Places(committed, c)) - Cardinality(Places(InitCommitted, c)) IN
        /\ ToldOf(c, "applied") \cap ToldOf(c, "notApplied") = {}
        /\ Cardinality(ToldOf(c, "applied")) <= places
        /\ places <= Cardinality(Attempted(c) \ ToldOf(c, "notApplied"))

\* A read sees all that was applied before it was asked.
ReadSafety ==
    \A r \in Reads : \A k \in reads[r].answers : reads[r].from <= k /\ k <= Len(committed)

-----------------------------------------------------------------------------
\* To its users it is a replicated log.

Log == INSTANCE ReplicatedLog WITH
    InitLog <- InitCommitted,
    log <- committed,
    proposed <- [c \in Commands |-> Len(client[c]) + Cardinality(Places(InitCommitted, c))],
    refused <- [c \in Commands |-> Cardinality(ToldOf(c, "notApplied"))],
    applied <- [c \in Commands |-> Cardinality(ToldOf(c, "applied"))],
    read <- [r \in Reads |-> [asked |-> reads[r].asked, from |-> reads[r].from, answers |-> reads[r].answers]]

\* A read with a lease is two steps of the log in one: it is asked, and answered with all that is committed.
AskedAndAnswered == \E r \in Reads :
    /\ Lease > 0 /\ ~reads[r].asked
    /\ reads' = [Asked(r) EXCEPT ![r].answers = {Len(committed)}]
    /\ UNCHANGED <<committed, client>>
RefinesReplicatedLog == Log!Init /\ [][Log!Next \/ AskedAndAnswered]_(Log!vars)

-----------------------------------------------------------------------------
\* Values of the default model, MultiPaxos.cfg, that a configuration file cannot express.
DefaultSession == <<1>>
DefaultChanges == << >>
DefaultDisk == [i \in Servers |-> IF i = 2 THEN Disk(Ballot(1, 2), 0, <<Vote(Ballot(1, 2), Ballot(1, 2))>>) ELSE Disk(Ballot(1, 2), 0, << >>)]
DefaultCommitted == << >>
=============================================================================
