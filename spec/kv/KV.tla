--------------------------------- MODULE KV ---------------------------------
(***************************************************************************)
(* Replicas of a key-value store, at the grain of the Go package           *)
(* kv/kvtest: one action for each rule of the code, of the same name.      *)
(* State.tla says what they replicate.                                     *)
(*                                                                         *)
(* The log is taken to be reliable, as ReplicatedLog promises.  Replica 1  *)
(* stands for it: it never crashes, and applies each command at once.  The *)
(* others lag by any amount, write snapshots, crash, and are sent          *)
(* snapshots.  A reader and a watcher ask any replica, each time another   *)
(* one if they like.                                                       *)
(***************************************************************************)
EXTENDS State

CONSTANTS
    Replicas,       \* numbers from 1 on
    Commands,       \* Commands[k] are the names of the commands that entry k of the log may have
    Watched,        \* the keys that the watcher is told of; without any there is no watcher
    Reading,        \* whether there is a reader
    SnapshotAt,     \* the indexes of the log at which snapshots may be taken
    MaxCrashes

VARIABLES
    log,            \* the commands, each with its answer
    history,        \* the pairs of each revision as replica 1 has made it; only properties look at it
    replica,        \* of each replica its state, and the index up to which it has applied the log
    disk,           \* of each replica the snapshot that is durable, and then the one that is being written
    offered,        \* the snapshots that replica 1 has sent
    read,           \* the last read
    watch,          \* the watcher has been told of the revisions from watch.from to before watch.next
    crashes

vars == <<log, history, replica, disk, offered, read, watch, crashes>>

Keys == {1, 2}
First == [applied |-> 0, state |-> Empty]
Down == [applied |-> -1, state |-> Empty]
Up(i) == replica[i] # Down

\* The command of a name, as a client makes it who has seen state s.  No value is put in two revisions.
Command(name, s) ==
    LET put(k, leased) == [kind |-> "put", key |-> k, value |-> s.revision, leased |-> leased]
        delete(keys) == [kind |-> "delete", keys |-> keys]
        txn(if, then, else) == [kind |-> "txn", if |-> if, then |-> then, else |-> else]
    IN CASE name = "put" -> txn({}, <<put(1, FALSE)>>, << >>)
         [] name = "put both" -> txn({}, <<put(2, FALSE), put(1, FALSE)>>, << >>)
         [] name = "clear" -> txn({}, <<delete(Keys)>>, << >>)
         [] name = "move" -> txn({[key |-> 1, mod |-> s.revision], [key |-> 2, mod |-> 0]}, <<delete({1}), put(2, FALSE)>>, <<delete({2})>>)
         [] name = "attach" -> txn({}, <<put(1, FALSE), put(2, TRUE)>>, << >>)
         [] name = "attach both" -> txn({}, <<put(1, TRUE), put(2, TRUE)>>, << >>)
         [] name = "compact" -> [kind |-> "compact", revision |-> s.revision]
         [] name = "compact less" -> [kind |-> "compact", revision |-> s.revision - 1]
         [] name = "compact more" -> [kind |-> "compact", revision |-> s.revision + 1]
         [] name = "tick" -> [kind |-> "pass", seen |-> s.tick]
         [] name = "late tick" -> [kind |-> "pass", seen |-> s.tick - 1]
         [] name \in {"grant", "renew", "revoke"} -> [kind |-> name]

\* Replica or snapshot r after it has applied the log up to index k.
RECURSIVE Replayed(_, _)
Replayed(r, k) ==
    IF r.applied >= k THEN r
    ELSE Replayed([applied |-> r.applied + 1, state |-> Applied(r.state, log[r.applied + 1].command).state], k)

-----------------------------------------------------------------------------
\* The log.

\* Go: commit
Commit ==
    /\ Len(log) < Len(Commands)
    /\ \E name \in Commands[Len(log) + 1] :
         LET c == Command(name, replica[1].state)
             a == Applied(replica[1].state, c)
         IN /\ log' = Append(log, [command |-> c, outcome |-> a.outcome, revision |-> a.state.revision])
            /\ history' = IF a.state.revision = Len(history) THEN history ELSE Append(history, Present(a.state))
            /\ replica' = [replica EXCEPT ![1] = [applied |-> Len(log) + 1, state |-> a.state]]
    /\ UNCHANGED <<disk, offered, read, watch, crashes>>

\* Go: apply
Apply(i) ==
    /\ Up(i)
    /\ \E k \in (replica[i].applied + 1)..Len(log) : replica' = [replica EXCEPT ![i] = Replayed(@, k)]
    /\ UNCHANGED <<log, history, disk, offered, read, watch, crashes>>

-----------------------------------------------------------------------------
\* Snapshots.  Data and index are one value.

\* Replica i writes the snapshot that it took at index k, and may have applied more since.  Replica 1 sends it to the others.
\* Go: snapshot
Snapshot(i) ==
    /\ Len(disk[i]) = 1
    /\ \E k \in SnapshotAt \cap (disk[i][1].applied + 1)..replica[i].applied :
         LET taken == Replayed(disk[i][1], k)
         IN IF i = 1 THEN (\A s \in offered : s.applied < k) /\ offered' = offered \cup {taken} /\ UNCHANGED disk
            ELSE disk' = [disk EXCEPT ![i] = Append(@, taken)] /\ UNCHANGED offered
    /\ UNCHANGED <<log, history, replica, read, watch, crashes>>

\* Go: install
Install(i) ==
    /\ Up(i) /\ Len(disk[i]) = 1
    /\ \E s \in offered :
         /\ s.applied > replica[i].applied
         /\ replica' = [replica EXCEPT ![i] = s]
         /\ disk' = [disk EXCEPT ![i] = Append(@, s)]
    /\ UNCHANGED <<log, history, offered, read, watch, crashes>>

\* Go: persist
Persist(i) ==
    /\ Len(disk[i]) = 2
    /\ disk' = [disk EXCEPT ![i] = Tail(@)]
    /\ UNCHANGED <<log, history, replica, offered, read, watch, crashes>>

Crash(i) ==
    /\ i # 1 /\ Up(i) /\ crashes < MaxCrashes
    /\ replica' = [replica EXCEPT ![i] = Down]
    /\ \E kept \in Range(disk[i]) : disk' = [disk EXCEPT ![i] = <<kept>>]
    /\ crashes' = crashes + 1
    /\ UNCHANGED <<log, history, offered, read, watch>>

\* Go: Recover
Recover(i) ==
    /\ ~Up(i)
    /\ replica' = [replica EXCEPT ![i] = disk[i][1]]
    /\ UNCHANGED <<log, history, disk, offered, read, watch, crashes>>

-----------------------------------------------------------------------------
\* Clients.

\* A read asks how long the log is.  A read with an age takes the answer that an earlier read got.
\* Go: readIndex
ReadIndex ==
    /\ Reading /\ read.is # "asked"
    /\ read' = [is |-> "asked", index |-> Len(log)]
    /\ UNCHANGED <<log, history, replica, disk, offered, watch, crashes>>

\* Go: read
Read(i) ==
    /\ Up(i) /\ read.is = "asked"
    /\ replica[i].applied >= read.index
    /\ read' = [is |-> "answered", revision |-> replica[i].state.revision, pairs |-> Present(replica[i].state)]
    /\ UNCHANGED <<log, history, replica, disk, offered, watch, crashes>>

\* The watcher takes what replica i has, and will go on after the last revision that it was told of.  If a compaction has
\* passed it, it is told so, and begins anew at the revision of the compaction.
\* Go: watch
Watch(i) ==
    /\ Up(i) /\ Watched # {}
    /\ LET s == replica[i].state
           told == Since(s, Watched, watch.next)
       IN IF watch.next < s.compacted THEN watch' = [from |-> s.compacted, next |-> s.compacted, told |-> << >>]
          ELSE /\ told # << >>
               /\ watch' = [watch EXCEPT !.told = @ \o told, !.next = (CHOOSE p \in told[Len(told)] : TRUE).mod + 1]
    /\ UNCHANGED <<log, history, replica, disk, offered, read, crashes>>

-----------------------------------------------------------------------------
Init ==
    /\ log = << >>
    /\ history = <<{}>>
    /\ replica = [i \in Replicas |-> First]
    /\ disk = [i \in Replicas |-> <<First>>]
    /\ offered = {}
    /\ read = [is |-> "idle"]
    /\ watch = [from |-> 2, next |-> 2, told |-> << >>]
    /\ crashes = 0

Next ==
    \/ Commit
    \/ ReadIndex
    \/ \E i \in Replicas : Apply(i)
    \/ \E i \in Replicas : Snapshot(i)
    \/ \E i \in Replicas : Install(i)
    \/ \E i \in Replicas : Persist(i)
    \/ \E i \in Replicas : Read(i)
    \/ \E i \in Replicas : Watch(i)
    \/ \E i \in Replicas : Crash(i)
    \/ \E i \in Replicas : Recover(i)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* What holds of KV.

RevisionAt(index) == IF index = 0 THEN 1 ELSE log[index].revision
Running == {replica[i] : i \in Replicas} \ {Down}

Abstract == INSTANCE Store WITH
    compacted <- replica[1].state.compacted,
    tick <- replica[1].state.tick,
    expiry <- IF replica[1].state.renewed = 0 THEN 0 ELSE replica[1].state.renewed + TTL + 1,
    read <- IF read.is = "asked" THEN [is |-> "asked", least |-> RevisionAt(read.index)] ELSE read
RefinesStore == Abstract!Spec

\* A replica has the revision of its index, and each revision since its compaction reads as it did when it was made.
ReplicasAgree ==
    \A r \in Running :
        /\ r.state.revision = RevisionAt(r.applied)
        /\ \A v \in (r.state.compacted..r.state.revision) \ {0} : At(r.state, v) = history[v]

\* The lease knows its keys, and no key outlives it.
KeysEndWithTheirLease ==
    \A r \in Running :
        /\ r.state.attached = {p.key : p \in {q \in Present(r.state) : q.leased}}
        /\ r.state.renewed = 0 => r.state.attached = {}

\* The watcher was told all changes so far, and each replica that does not refuse it has all that follow.
WatchHasNoGap ==
    /\ watch.told = Abstract!Changes(watch.from, watch.next - 1)
    /\ \A r \in Running : r.state.compacted <= watch.next =>
            Since(r.state, Watched, watch.next) = Abstract!Changes(watch.next, r.state.revision)

-----------------------------------------------------------------------------
\* Liveness.  Replica 2 comes back and applies the log, and the watcher keeps asking it.
FairSpec == Spec /\ WF_vars(Apply(2)) /\ WF_vars(Recover(2)) /\ WF_vars(Watch(2))

WatcherCatchesUp == <>[](Abstract!Changes(watch.next, Len(history)) = << >>)

-----------------------------------------------------------------------------
\* Values of the default model, KV.cfg, that a configuration file cannot express.
DefaultChoices == <<
    {"grant"},
    {"attach both"},
    {"put", "revoke"},
    {"compact"},
    {"revoke"}>>
=============================================================================
