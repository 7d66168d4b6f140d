------------------------------ MODULE Handoff -------------------------------
(***************************************************************************)
(* Splits, merges and moves of shards, with one action for each command of *)
(* kv/internal/directory and kv/shard.  kv/handoff/handofftest checks the  *)
(* code against it.                                                        *)
(*                                                                         *)
(* A leader derives its next step from a copy of the directory and a view  *)
(* of its shard.  All past copies and views are kept, and a command is     *)
(* enabled if any pair of them leads to it.  So every command may be       *)
(* repeated, or arrive arbitrarily late.  Commands without an effect are   *)
(* stuttering steps.                                                       *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets, TLC

CONSTANTS
    Founders,   \* the sets of keys of the first shards, which are numbered from 0
    Plans,      \* the handoffs, in the order in which they begin
    Ops,        \* functions from one or two keys to values; the value 0 deletes
    AnyCopy,    \* whether to allow Load and any passes, or just one pass before the freeze and one after
    MaxAborts, MaxEra

VARIABLES
    directory, copies,
    info,       \* info[s] has the keys of s, and the handoff that made it
    shard, views,
    acked,      \* <<t, s, k, q, r>>: t has executed part k of the pass from revision q to r of s; r = 0 for Create and Load
    op,         \* the client of each operation
    sent,       \* the messages of two-phase commit
    begun, aborts

vars == <<directory, copies, info, shard, views, acked, op, sent, begun, aborts>>

\* A handoff from the shards that hold some keys.  It cuts their keys before cut.
Plan(keys, cut) == [keys |-> keys, cut |-> cut]

First   == 1024     \* shard.MaxShards
Initial == 9        \* the first value of each key
Key     == UNION {Founders[i] : i \in DOMAIN Founders}
Static  == 0..(Len(Founders) - 1)
Made    == First..(First + 2 * Len(Plans) - 1)
Shards  == Static \cup Made

Max(a, b)    == IF a > b THEN a ELSE b
Low(o)       == CHOOSE k \in DOMAIN Ops[o] : \A j \in DOMAIN Ops[o] : k <= j
High(o)      == CHOOSE k \in DOMAIN Ops[o] : \A j \in DOMAIN Ops[o] : k >= j
Targets(id)  == {t \in Made : info[t].handoff = id}
Owner(d, k)  == CHOOSE s \in d.serving : k \in info[s].keys
Gone(d, s)   == s < d.next /\ s \notin d.serving \cup d.retired /\ \A h \in d.handoffs : h.id # info[s].handoff
Exists(s)    == ~Gone(directory, s)
Serves(x)    == x.phase \in {"serving", "draining"}
Paused(x)    == x.phase \in {"draining", "frozen"}
Free(x, ks)  == \A o \in x.branches : High(o) \notin ks

NoPair == [value |-> 0, revision |-> 0]
Blank  == [phase |-> "none", handoff |-> 0, data |-> [k \in Key |-> NoPair], revision |-> 1, era |-> 0,
           eras |-> << >>,  \* of the revisions since the shard began to serve
           branches |-> {}, decided |-> {}, epoch |-> 0]

\* What a leader reads of its shard.  A replica that is not yet open counts as serving.
View(x) ==
    LET copy == IF x.phase \in {"serving", "frozen"} THEN x ELSE Blank
    IN [phase |-> IF x.phase = "none" THEN "serving" ELSE x.phase, handoff |-> x.handoff, idle |-> x.decided = {},
        data |-> copy.data, revision |-> copy.revision, era |-> IF x.phase = "frozen" THEN x.era ELSE 0]

Init ==
    /\ directory = [serving |-> Static, handoffs |-> {}, retired |-> {}, next |-> First] /\ copies = {directory}
    /\ info = [s \in Shards |-> [keys |-> IF s \in Static THEN Founders[s + 1] ELSE {}, handoff |-> 0]]
    /\ shard = [s \in Shards |-> IF s \in Made THEN Blank ELSE
           [Blank EXCEPT !.phase = "serving", !.revision = 2, !.eras = <<0>>, !.epoch = 1,
                         !.data = [k \in Key |-> IF k \in info[s].keys THEN [value |-> Initial, revision |-> 2] ELSE NoPair]]]
    /\ views = [s \in Shards |-> {View(shard[s])}]
    /\ op = [o \in DOMAIN Ops |-> [stage |-> "new", home |-> 0, at |-> 0, epoch |-> 0, era |-> 0]]
    /\ acked = {} /\ sent = {} /\ begun = 0 /\ aborts = 0

-----------------------------------------------------------------------------
\* Leaders.  Step is Directory.Step: a kind of step, and its handoff.

Step(d, s, v) ==
    LET waiting == {h.id : h \in {h \in d.handoffs : s \in h.waiting}}
        id      == CHOOSE id \in waiting : TRUE
    IN  IF s \in d.retired /\ v.phase = "frozen" THEN <<"retire", 0>>
        ELSE IF s \in d.retired /\ v.phase = "retired" /\ v.idle THEN <<"forget", 0>>
        ELSE IF s = 0 /\ v.phase = "retired" /\ Gone(d, s) THEN <<"drop", 0>>
        ELSE IF s \notin d.serving THEN <<"wait", 0>>
        ELSE IF v.phase = "filling" THEN <<"thaw", 0>>
        ELSE IF Paused(v) /\ v.handoff < d.next /\ \A h \in d.handoffs : h.id # v.handoff THEN <<"resume", v.handoff>>
        ELSE IF waiting = {} THEN <<"wait", 0>>
        ELSE IF v.phase = "frozen" /\ v.handoff = id THEN <<"copy", id>>
        ELSE IF (v.phase = "serving" /\ v.handoff < id) \/ (v.phase = "draining" /\ v.handoff = id) THEN <<"freeze", id>>
        ELSE <<"wait", 0>>

Proposes(s, kind, id) == \E d \in copies, v \in views[s] : Step(d, s, v) = <<kind, id>>
Copying(s, id)        == {v \in views[s] : v.handoff = id /\ \E d \in copies : Step(d, s, v) = <<"copy", id>>}
Precopying(s, id)     == {v \in views[s] : v.phase = "serving" /\ v # View(Blank) /\ \E d \in copies : Step(d, s, v) = <<"freeze", id>>}

\* The Syncs of the pass from view u to v, in order: one for each key that differs,
\* and then Final if v is frozen.  A pass without either has the empty Sync 0.
Final == 100
Syncs(u, v, t) ==
    LET keys == {k \in info[t].keys : u.data[k] # v.data[k]}
    IN  IF v.phase = "frozen" THEN keys \cup {Final} ELSE IF keys = {} THEN {0} ELSE keys

Nothing         == [View(Blank) EXCEPT !.revision = 0]
Bases(t, s)     == {Nothing} \cup Precopying(s, info[t].handoff)
IsPass(u, v)    == u.revision <= v.revision /\ (AnyCopy \/ (u = Nothing) = (v.phase = "serving"))
Synced(t, s, v) == \E u \in Bases(t, s) : IsPass(u, v) /\ \A k \in Syncs(u, v, t) : <<t, s, k, u.revision, v.revision>> \in acked

\* The commands that copy a frozen view to t without passes, in order: Create as 0, then a Load for each key.
Parts(v, t) == {0} \cup {k \in info[t].keys : v.data[k] # NoPair}
Loaded(t, s, v) == \A k \in Parts(v, t) : <<t, s, k, 0, 0>> \in acked

\* What a target remembers of the commands that it has executed.
HasLoads(t) == \E a \in acked : a[1] = t /\ a[5] = 0
HasSyncs(t) == \E a \in acked : a[1] = t /\ a[5] # 0
Pass(t, s)  ==
    LET all == {<<0, 0>>} \cup {<<a[4], a[5]>> : a \in {a \in acked : a[1] = t /\ a[2] = s}}
    IN  CHOOSE p \in all : \A o \in all : o[1] + o[2] <= p[1] + p[2]

-----------------------------------------------------------------------------
\* The directory.  Gone shards are destroyed, except 0, whose group holds the directory.

Change(d) ==
    /\ directory' = d /\ copies' = copies \cup {d}
    /\ shard' = [s \in Shards |-> IF s # 0 /\ s < directory.next /\ Gone(d, s) THEN Blank ELSE shard[s]]
    /\ UNCHANGED <<views, acked, op, sent>>

\* Go: begin
Begin ==
    /\ begun < Len(Plans)
    /\ LET plan == Plans[begun + 1]
           from == {Owner(directory, k) : k \in plan.keys}
           keys == UNION {info[s].keys : s \in from}
           low  == {k \in keys : k < plan.cut}
           to   == IF low \in {{}, keys} THEN <<keys>> ELSE <<low, keys \ low>>
           id   == directory.next
       IN  /\ \A h \in directory.handoffs : h.from \cap from = {}
           /\ info' = [s \in Shards |-> IF s - id + 1 \in DOMAIN to THEN [keys |-> to[s - id + 1], handoff |-> id] ELSE info[s]]
           /\ Change([directory EXCEPT !.handoffs = @ \cup {[id |-> id, from |-> from, waiting |-> from]}, !.next = id + Len(to)])
    /\ begun' = begun + 1 /\ UNCHANGED aborts

\* Go: copied
Copied(id, s) == \E h \in directory.handoffs :
    /\ h.id = id /\ s \in h.waiting
    /\ \E v \in Copying(s, h.id) : \A t \in Targets(h.id) : Synced(t, s, v) \/ Loaded(t, s, v)
    /\ Change(IF h.waiting # {s} THEN [directory EXCEPT !.handoffs = (@ \ {h}) \cup {[h EXCEPT !.waiting = @ \ {s}]}]
              ELSE [directory EXCEPT !.handoffs = @ \ {h}, !.serving = (@ \ h.from) \cup Targets(h.id), !.retired = @ \cup h.from])
    /\ UNCHANGED <<info, begun, aborts>>

\* Go: abort
Abort(id) == \E h \in directory.handoffs :
    /\ h.id = id /\ aborts < MaxAborts /\ aborts' = aborts + 1
    /\ Change([directory EXCEPT !.handoffs = @ \ {h}]) /\ UNCHANGED <<info, begun>>

\* Go: forget
Forget(s) ==
    /\ s \in directory.retired /\ Proposes(s, "forget", 0)
    /\ Change([directory EXCEPT !.retired = @ \ {s}]) /\ UNCHANGED <<info, begun, aborts>>

-----------------------------------------------------------------------------
\* The life of a shard.

Execute(s, x, acks, ops, messages) ==
    /\ <<x, acks, ops, messages>> # <<shard[s], acked, op, sent>>
    /\ shard' = [shard EXCEPT ![s] = x] /\ views' = [views EXCEPT ![s] = @ \cup {View(x)}]
    /\ acked' = acks /\ op' = ops /\ sent' = messages
    /\ UNCHANGED <<directory, copies, info, begun, aborts>>

Become(s, x) == Execute(s, x, acked, op, sent)
Drained(x)   == IF x.phase = "draining" /\ x.branches = {} THEN [x EXCEPT !.phase = "frozen"] ELSE x

\* Go: create
Create(t, s) ==
    /\ shard[t].phase \in {"none", "filling"} /\ info[t].handoff # 0 /\ Exists(t)
    /\ LET x == [shard[t] EXCEPT !.phase = "filling", !.epoch = Max(@, 1)]
       IN  \/ shard[t].phase = "none" /\ Proposes(s, "freeze", info[t].handoff) /\ Become(t, x)
           \/ AnyCopy /\ ~HasSyncs(t) /\ \E v \in Copying(s, info[t].handoff) :
                  Execute(t, [x EXCEPT !.revision = Max(@, v.revision + 1), !.era = Max(@, v.era)], acked \cup {<<t, s, 0, 0, 0>>}, op, sent)

\* Go: load
Load(t, s) ==
    /\ shard[t].phase = "filling"
    /\ \E v \in Copying(s, info[t].handoff) : \E k \in Parts(v, t) \ {0} :
           /\ \A j \in Parts(v, t) : j < k => <<t, s, j, 0, 0>> \in acked
           /\ Execute(t, [shard[t] EXCEPT !.data[k] = v.data[k]], acked \cup {<<t, s, k, 0, 0>>}, op, sent)

\* Go: sync
Sync(t, s) ==
    /\ shard[t].phase = "filling" /\ ~HasLoads(t)
    /\ \E u \in Bases(t, s), v \in Precopying(s, info[t].handoff) \cup Copying(s, info[t].handoff) :
           /\ IsPass(u, v)
           /\ Pass(t, s) = <<u.revision, v.revision>> \/ Pass(t, s)[2] = u.revision
           /\ u # Nothing => Synced(t, s, u)
           /\ \E k \in Syncs(u, v, t) :
                  /\ \A j \in Syncs(u, v, t) : j < k => <<t, s, j, u.revision, v.revision>> \in acked
                  /\ Execute(t, [shard[t] EXCEPT !.data = [j \in Key |-> IF j = k THEN v.data[j] ELSE @[j]],
                                                 !.revision = Max(@, v.revision + 1), !.era = IF k = Final THEN Max(@, v.era) ELSE @],
                             acked \cup {<<t, s, k, u.revision, v.revision>>}, op, sent)

\* Go: thaw
Thaw(t) ==
    /\ shard[t].phase = "filling" /\ Proposes(t, "thaw", 0)
    /\ Become(t, [shard[t] EXCEPT !.phase = "serving", !.eras = <<shard[t].era>>])

\* A later handoff takes over a shard that is still paused for an earlier one.
\* Go: freeze
Freeze(s, id) ==
    /\ shard[s].phase \in {"serving", "draining", "frozen"} /\ id > shard[s].handoff /\ id < directory.next /\ Proposes(s, "freeze", id)
    /\ Become(s, Drained([shard[s] EXCEPT !.phase = "draining", !.handoff = id]))

\* Go: resume
Resume(s) ==
    /\ Paused(shard[s]) /\ Proposes(s, "resume", shard[s].handoff)
    /\ Become(s, [shard[s] EXCEPT !.phase = "serving"])

\* Go: retire
Retire(s) == shard[s].phase = "frozen" /\ Proposes(s, "retire", 0) /\ Become(s, [shard[s] EXCEPT !.phase = "retired"])

\* Go: drop
Drop(s) ==
    /\ shard[s].phase = "retired" /\ Proposes(s, "drop", 0)
    /\ Become(s, [shard[s] EXCEPT !.phase = "dropped", !.data = Blank.data, !.revision = 1, !.eras = << >>])

-----------------------------------------------------------------------------
\* Clients, which route by any copy of the directory.  An operation in two shards
\* prepares its higher key, and commits at its home, the shard of its lower key.

Routes(o) == {<<Owner(d, Low(o)), Owner(d, High(o))>> : d \in copies}

\* The shard x after the writes of o to the keys ks.  Deleting nothing makes no revision.
Written(x, o, ks, era) ==
    LET pair(k) == IF Ops[o][k] = 0 THEN NoPair ELSE [value |-> Ops[o][k], revision |-> x.revision + 1]
        data    == [k \in Key |-> IF k \in ks THEN pair(k) ELSE x.data[k]]
        y       == [x EXCEPT !.era = Max(@, era)]
    IN  IF data = x.data THEN y ELSE [y EXCEPT !.data = data, !.revision = @ + 1, !.eras = Append(@, era)]

Message(kind, o, era) == [kind |-> kind, op |-> o, era |-> era]

\* Go: advance
Advance(s) == Serves(shard[s]) /\ shard[s].era < MaxEra /\ Become(s, [shard[s] EXCEPT !.era = @ + 1])

\* Go: write
Write(o, s) ==
    /\ op[o].stage = "new" /\ Serves(shard[s]) /\ Free(shard[s], DOMAIN Ops[o]) /\ <<s, s>> \in Routes(o)
    /\ Execute(s, Written(shard[s], o, DOMAIN Ops[o], shard[s].era), acked, [op EXCEPT ![o].stage = "done"], sent)

\* The branch may inquire from now on.
\* Go: prepare
Prepare(o, s) ==
    /\ op[o].stage = "new" /\ shard[s].phase = "serving" /\ Free(shard[s], {High(o)})
    /\ \E home \in Shards \ {s} :
           /\ <<home, s>> \in Routes(o)
           /\ Execute(s, [shard[s] EXCEPT !.branches = @ \cup {o}], acked,
                      [op EXCEPT ![o] = [stage |-> "prepared", home |-> home, at |-> s, epoch |-> Max(1, shard[home].epoch), era |-> shard[s].era]],
                      sent \cup {Message("inquiry", o, 0)})

\* Go: commit
Commit(o) ==
    LET x   == shard[op[o].home]
        era == Max(x.era, op[o].era)
    IN  /\ op[o].stage = "prepared"
        /\ IF Serves(x) /\ Free(x, {Low(o)}) /\ x.epoch = op[o].epoch
           THEN Execute(op[o].home, [Written(x, o, {Low(o)}, era) EXCEPT !.decided = @ \cup {<<o, era>>}], acked,
                        [op EXCEPT ![o].stage = "done"], sent \cup {Message("commit", o, era)})
           ELSE Execute(op[o].home, x, acked, [op EXCEPT ![o].stage = "failed"], sent \cup {Message("abort", o, 0)})

\* shard.Gone responds like a shard without branches and decisions that does not change.
\* Go: deliver
Deliver(o) == \E m \in {m \in sent : m.op = o} :
    LET s == IF m.kind \in {"inquiry", "ack"} THEN op[o].home ELSE op[o].at
        x == shard[s]
        Reply(y, messages) == Execute(s, IF Exists(s) THEN y ELSE x, acked, op, sent \cup messages)
        Ended(y)           == Drained([y EXCEPT !.branches = @ \ {o}])
    IN  CASE m.kind = "inquiry" -> /\ ~Exists(s) \/ \A p \in x.decided : p[1] # o
                                   /\ Reply([x EXCEPT !.epoch = Max(@, op[o].epoch + 1)], {Message("abort", o, 0)})
          [] m.kind = "commit"  -> Reply(IF o \in x.branches THEN Ended(Written(x, o, {High(o)}, m.era)) ELSE x, {Message("ack", o, 0)})
          [] m.kind = "abort"   -> Reply(Ended(x), {})
          [] m.kind = "ack"     -> Reply([x EXCEPT !.decided = {p \in @ : p[1] # o}], {})

-----------------------------------------------------------------------------
Next ==
    \/ Begin
    \/ \E id \in Made, s \in Shards : Copied(id, s)
    \/ \E id \in Made : Abort(id)
    \/ \E s \in Shards : Forget(s)
    \/ \E t \in Made, s \in Shards : Create(t, s)
    \/ \E t \in Made, s \in Shards : Load(t, s)
    \/ \E t \in Made, s \in Shards : Sync(t, s)
    \/ \E t \in Made : Thaw(t)
    \/ \E s \in Shards, id \in Made : Freeze(s, id)
    \/ \E s \in Shards : Resume(s)
    \/ \E s \in Shards : Retire(s)
    \/ \E s \in Shards : Drop(s)
    \/ \E s \in Shards : Advance(s)
    \/ \E o \in DOMAIN Ops, s \in Shards : Write(o, s)
    \/ \E o \in DOMAIN Ops, s \in Shards : Prepare(o, s)
    \/ \E o \in DOMAIN Ops : Commit(o)
    \/ \E o \in DOMAIN Ops : Deliver(o)

Spec == Init /\ [][Next]_vars

\* Leaders and recovery tasks keep working.  Clients, Begin and Abort need not.
Work ==
    \/ \E id \in Made, s \in Shards : Copied(id, s)
    \/ \E s \in Shards : Forget(s) \/ Thaw(s) \/ Resume(s) \/ Retire(s) \/ Drop(s) \/ \E t \in Made : Create(t, s) \/ Load(t, s) \/ Sync(t, s) \/ Freeze(s, t)
    \/ \E o \in DOMAIN Ops : Deliver(o)

FairSpec == Spec /\ WF_vars(Work)

-----------------------------------------------------------------------------
At(k) == shard[Owner(directory, k)]
Done  == {o \in DOMAIN Ops : op[o].stage = "done"}

\* So at most one shard serves a key, and by PlainMap it has the latest value.
OnlyTheOwnerServes == \A s \in Shards : Serves(shard[s]) => s \in directory.serving

\* The value of a key is in the listed shard, or in its branch of a committed
\* operation.  So no value is lost or resurrected, and operations are atomic.
Value(k) ==
    LET writers == {o \in At(k).branches \cap Done : High(o) = k}
    IN  IF writers = {} THEN At(k).data[k].value ELSE Ops[CHOOSE o \in writers : TRUE][k]

Abstract == INSTANCE Map WITH map <- [k \in Key |-> Value(k)], done <- Done
PlainMap == Abstract!Spec

NeverBack ==
    [][\A k \in Key : /\ At(k)'.revision >= At(k).revision /\ At(k)'.era >= At(k).era
                      /\ At(k)'.data[k] \notin {NoPair, At(k).data[k]} => At(k)'.data[k].revision > At(k).revision]_vars

\* Each handoff ends, no range stays frozen, and no shard or branch is left over.
AllEnd ==
    <>[](/\ directory.handoffs = {} /\ directory.retired = {}
         /\ \A s \in directory.serving : shard[s].phase = "serving" /\ shard[s].branches = {} /\ shard[s].decided = {})

-----------------------------------------------------------------------------
\* Values of the default model, Handoff.cfg, that a configuration file cannot express.
DefaultFounders == <<{1}>>
DefaultPlans == <<Plan({1}, 0), Plan({1}, 0)>>
DefaultOps == <<1 :> 1>>
=============================================================================
