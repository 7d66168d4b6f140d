---------------------------- MODULE HandoffRules ----------------------------
(***************************************************************************)
(* The rules by which keys move from shard to shard while transactions     *)
(* run.  Proof.tla proves the properties at the end for any number of      *)
(* keys, shards, handoffs and transactions.  A handoff may have any number *)
(* of sources and targets.                                                 *)
(*                                                                         *)
(* Each shard, and the directory, is a state machine on a replicated log   *)
(* that is assumed to be correct.  A rule reads the state of its own       *)
(* machine, and otherwise only facts: sets that never shrink.  That covers *)
(* stale copies of the directory, old leaders, and commands that are       *)
(* repeated or arbitrarily late.  The exception is that Prepare and Commit *)
(* require x \notin committed.  That is an assumption: client sessions     *)
(* execute each of these commands at most once.  Fresh is the assumption   *)
(* that a shard raises its revision before it changes a key.               *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    Key, Shard, Handoff, Tx,
    Value,      \* includes Absent, so a write may be a deletion
    Number,     \* revisions and eras
    Founder,    \* Founder[k] is the first shard of key k
    Home,       \* Home[x] is the shard that decides transaction x
    Writes,     \* <<x, k>>: transaction x writes key k
    Absent, None

ASSUME Number \subseteq Nat /\ 0 \in Number
ASSUME Founder \in [Key -> Shard] /\ Home \in [Tx -> Shard] /\ Writes \subseteq Tx \X Key
ASSUME Absent \in Value /\ None \notin Handoff

VARIABLES
    \* The directory.
    owner,      \* owner[k] is the shard that it lists for k
    moving,     \* moving[k] is the handoff that moves k, or None
    target,     \* target[k] is the shard to which k then moves
    copied,     \* <<h, s>>: source s of h has reported its copy

    \* The shards.
    phase, revision, era,
    handoff,    \* handoff[s] is the handoff for which s last began to drain
    data,       \* data[s, k] is the value of k in s
    pass,       \* pass[t, k] is the revision to which target t is bringing k
    locked,     \* <<x, s, k>>: a branch of x in s will write k
    decided,    \* <<x, s>>: the home of x awaits the acknowledgment of s
    fenced,     \* the transactions that their homes no longer commit

    \* Facts.
    range,      \* <<s, k>>: k is in the range of s
    made,       \* <<h, t>>: t is a target of h
    begun, finished, aborted,   \* handoffs
    replaced,   \* the sources of finished handoffs
    settled,    \* the shards that were retired and had no decision
    gone,       \* the shards that the directory has forgotten
    chunks,     \* <<h, k, v, r, e>>: the state of k in a shard frozen for h
    loaded,     \* <<t, k>>: t has acknowledged the frozen state of k
    versions,   \* <<k, r, v>>: k had the value v at revision r
    synced,     \* <<t, k, r>>: t has acknowledged k as of revision r
    voted,      \* <<x, s, k>>: s has voted for x, which writes k
    wants,      \* wants[x, k] is the value that x then writes
    committed, refused,     \* transactions with a commit or abort message

    \* History, which no rule reads.
    store,      \* the plain map from keys to values
    lastRevision, lastEra,  \* by key: the highest of a shard that served it
    applied,    \* <<x, k>>: a shard has executed the write of x to k
    dropped     \* the transactions of which a branch was aborted

plan      == <<owner, moving, target, range, made, begun, finished, aborted, replaced>>
directory == <<plan, copied, gone>>
passes    == <<pass, versions, synced>>
life      == <<phase, handoff, chunks, settled, passes>>
counters  == <<revision, era, loaded, lastRevision, lastEra>>
votes     == <<voted, wants>>
outcomes  == <<decided, fenced, committed, refused>>
contents  == <<data, locked, store, applied, dropped>>
vars      == <<directory, life, counters, votes, outcomes, contents>>

TypeOK ==
    /\ owner \in [Key -> Shard] /\ target \in [Key -> Shard]
    /\ moving \in [Key -> Handoff \cup {None}]
    /\ copied \subseteq Handoff \X Shard /\ made \subseteq Handoff \X Shard
    /\ phase \in [Shard -> {"filling", "serving", "draining", "frozen", "retired"}]
    /\ revision \in [Shard -> Number] /\ era \in [Shard -> Number]
    /\ handoff \in [Shard -> Handoff \cup {None}]
    /\ data \in [Shard \X Key -> Value] /\ wants \in [Tx \X Key -> Value]
    /\ locked \subseteq Tx \X Shard \X Key /\ voted \subseteq Tx \X Shard \X Key
    /\ decided \subseteq Tx \X Shard
    /\ range \subseteq Shard \X Key /\ loaded \subseteq Shard \X Key
    /\ begun \subseteq Handoff /\ finished \subseteq Handoff /\ aborted \subseteq Handoff
    /\ replaced \subseteq Shard /\ settled \subseteq Shard /\ gone \subseteq Shard
    /\ chunks \subseteq Handoff \X Key \X Value \X Number \X Number
    /\ fenced \subseteq Tx /\ committed \subseteq Tx /\ refused \subseteq Tx /\ dropped \subseteq Tx
    /\ pass \in [Shard \X Key -> Number]
    /\ versions \subseteq Key \X Number \X Value /\ synced \subseteq Shard \X Key \X Number
    /\ store \in [Key -> Value] /\ applied \subseteq Tx \X Key
    /\ lastRevision \in [Key -> Number] /\ lastEra \in [Key -> Number]

Init ==
    /\ owner = Founder /\ target = Founder /\ moving = [k \in Key |-> None]
    /\ range = {<<Founder[k], k>> : k \in Key}
    /\ phase = [s \in Shard |-> IF \E k \in Key : Founder[k] = s THEN "serving" ELSE "filling"]
    /\ revision = [s \in Shard |-> 0] /\ era = [s \in Shard |-> 0]
    /\ handoff = [s \in Shard |-> None]
    /\ data = [p \in Shard \X Key |-> Absent] /\ wants = [p \in Tx \X Key |-> Absent]
    /\ copied = {} /\ made = {} /\ begun = {} /\ finished = {} /\ aborted = {}
    /\ replaced = {} /\ settled = {} /\ gone = {} /\ chunks = {} /\ loaded = {}
    /\ locked = {} /\ voted = {} /\ decided = {}
    /\ fenced = {} /\ committed = {} /\ refused = {} /\ dropped = {}
    /\ pass = [p \in Shard \X Key |-> 0]
    /\ versions = Key \X {0} \X {Absent} /\ synced = Shard \X Key \X {0}
    /\ store = [k \in Key |-> Absent] /\ applied = {}
    /\ lastRevision = [k \in Key |-> 0] /\ lastEra = [k \in Key |-> 0]

Max(a, b)    == IF a > b THEN a ELSE b
Running(h)   == h \in begun /\ h \notin finished /\ h \notin aborted
Active(s)    == phase[s] \in {"serving", "draining"}
Serves(s, k) == Active(s) /\ <<s, k>> \in range
Free(s, k)   == \A x \in Tx : <<x, s, k>> \notin locked

-----------------------------------------------------------------------------
\* The directory.  The command Begin is an Assign for each key, and Begin.

Assign(h, k, t) ==
    /\ h \notin begun
    /\ moving[k] = None
    /\ <<h, t>> \in made \/ \A j \in Key : <<t, j>> \notin range
    /\ moving' = [moving EXCEPT ![k] = h] /\ target' = [target EXCEPT ![k] = t]
    /\ range' = range \cup {<<t, k>>} /\ made' = made \cup {<<h, t>>}
    /\ UNCHANGED <<owner, begun, finished, aborted, replaced, copied, gone, life, counters, votes, outcomes, contents>>

\* A source hands off all its keys.
Begin(h) ==
    /\ \A k, j \in Key : moving[k] = h /\ owner[j] = owner[k] => moving[j] = h
    /\ begun' = begun \cup {h}
    /\ UNCHANGED <<owner, moving, target, range, made, finished, aborted, replaced, copied, gone, life, counters, votes, outcomes, contents>>

Copied(h, s) ==
    /\ Running(h)
    /\ \A k \in Key : owner[k] = s => moving[k] = h /\ <<target[k], k>> \in loaded
    /\ copied' = copied \cup {<<h, s>>}
    /\ UNCHANGED <<plan, gone, life, counters, votes, outcomes, contents>>

End(h) == moving' = [k \in Key |-> IF moving[k] = h THEN None ELSE moving[k]]

Finish(h) ==
    /\ Running(h)
    /\ \A k \in Key : moving[k] = h => <<h, owner[k]>> \in copied
    /\ owner' = [k \in Key |-> IF moving[k] = h THEN target[k] ELSE owner[k]]
    /\ replaced' = replaced \cup {s \in Shard : \E k \in Key : moving[k] = h /\ owner[k] = s}
    /\ finished' = finished \cup {h} /\ End(h)
    /\ UNCHANGED <<target, range, made, begun, aborted, copied, gone, life, counters, votes, outcomes, contents>>

Abort(h) ==
    /\ Running(h)
    /\ gone' = gone \cup {t \in Shard : <<h, t>> \in made}
    /\ aborted' = aborted \cup {h} /\ End(h)
    /\ UNCHANGED <<owner, target, range, made, begun, finished, replaced, copied, life, counters, votes, outcomes, contents>>

Forget(s) ==
    /\ s \in settled
    /\ gone' = gone \cup {s}
    /\ UNCHANGED <<plan, copied, life, counters, votes, outcomes, contents>>

-----------------------------------------------------------------------------
\* The life of a shard.

Become(s, p) == phase' = [phase EXCEPT ![s] = p] /\ UNCHANGED <<directory, passes, counters, votes, outcomes, contents>>

\* Safety does not depend on which handoff a shard drains for.
Drain(s, h) ==
    /\ phase[s] = "serving"
    /\ handoff' = [handoff EXCEPT ![s] = h]
    /\ Become(s, "draining") /\ UNCHANGED <<chunks, settled>>

\* From now on any leader may send this state, at any later time.
Freeze(s, h) ==
    /\ phase[s] = "draining"
    /\ handoff[s] = h
    /\ \A k \in Key : Free(s, k)
    /\ chunks' = chunks \cup {<<h, k, data[s, k], revision[s], era[s]>> : k \in {k \in Key : <<s, k>> \in range}}
    /\ Become(s, "frozen") /\ UNCHANGED <<handoff, settled>>

Resume(s) ==
    /\ phase[s] \in {"draining", "frozen"}
    /\ handoff[s] \in aborted
    /\ Become(s, "serving") /\ UNCHANGED <<handoff, chunks, settled>>

Thaw(t) ==
    /\ phase[t] = "filling"
    /\ \E h \in finished : <<h, t>> \in made
    /\ Become(t, "serving") /\ UNCHANGED <<handoff, chunks, settled>>

Retire(s) ==
    /\ s \in replaced
    /\ Become(s, "retired") /\ UNCHANGED <<handoff, chunks, settled>>

Settle(s) ==
    /\ phase[s] = "retired"
    /\ \A <<x, u>> \in decided : Home[x] # s
    /\ settled' = settled \cup {s}
    /\ UNCHANGED <<directory, phase, handoff, chunks, passes, counters, votes, outcomes, contents>>

-----------------------------------------------------------------------------
\* The copy.  A target follows a source that still serves, in passes from one
\* revision to a later one.  The command Sync is a Pass for each key if it begins
\* a pass, and a Patch for each of its pairs.

Copying == UNCHANGED <<directory, phase, handoff, chunks, settled, lastRevision, lastEra, votes, outcomes, locked, store, applied, dropped>>

\* From now on any leader may send this version, at any later time.
Read(s, k) ==
    /\ Serves(s, k)
    /\ versions' = versions \cup {<<k, revision[s], data[s, k]>>}
    /\ Copying /\ UNCHANGED <<pass, synced, data, loaded, revision, era>>

ByLoad(t, k) == <<t, k>> \in loaded /\ pass[t, k] = 0

\* A pass from revision q to r does not send a key that is equal in both.
Pass(t, k, q, r) ==
    /\ ~ByLoad(t, k)
    /\ pass[t, k] = q
    /\ <<t, k, q>> \in synced
    /\ q <= r
    /\ pass' = [pass EXCEPT ![t, k] = r]
    /\ synced' = IF \E v \in Value : <<k, q, v>> \in versions /\ <<k, r, v>> \in versions THEN synced \cup {<<t, k, r>>} ELSE synced
    /\ Copying /\ UNCHANGED <<versions, data, loaded, revision, era>>

Patch(t, k, r, v) ==
    /\ phase[t] = "filling"
    /\ ~ByLoad(t, k)
    /\ pass[t, k] = r
    /\ <<k, r, v>> \in versions
    /\ data' = [data EXCEPT ![t, k] = v] /\ synced' = synced \cup {<<t, k, r>>}
    /\ Copying /\ UNCHANGED <<pass, versions, loaded, revision, era>>

\* The last pass has reached the revision and the era of the frozen source.
Seal(t, h, k, v, r, e) ==
    /\ <<h, t>> \in made
    /\ <<h, k, v, r, e>> \in chunks
    /\ pass[t, k] = r
    /\ <<t, k, r>> \in synced
    /\ revision[t] >= r /\ era[t] >= e
    /\ loaded' = loaded \cup {<<t, k>>}
    /\ Copying /\ UNCHANGED <<passes, data, revision, era>>

\* Until all nodes support passes, a source sends its frozen state whole.
Load(t, h, k, v, r, e) ==
    /\ phase[t] = "filling"
    /\ pass[t, k] = 0
    /\ <<h, t>> \in made
    /\ <<h, k, v, r, e>> \in chunks
    /\ data' = [data EXCEPT ![t, k] = v] /\ loaded' = loaded \cup {<<t, k>>}
    /\ revision' = [revision EXCEPT ![t] = Max(@, r)] /\ era' = [era EXCEPT ![t] = Max(@, e)]
    /\ Copying /\ UNCHANGED passes

-----------------------------------------------------------------------------
\* Clients.

\* Writes raise the revision of a shard; Advance and commits raise its era.
Raise(s, r, e) ==
    /\ phase[s] # "frozen"
    /\ r >= revision[s] /\ e >= era[s]
    /\ revision' = [revision EXCEPT ![s] = r] /\ era' = [era EXCEPT ![s] = e]
    /\ lastRevision' = [k \in Key |-> IF Serves(s, k) THEN Max(r, lastRevision[k]) ELSE lastRevision[k]]
    /\ lastEra' = [k \in Key |-> IF Serves(s, k) THEN Max(e, lastEra[k]) ELSE lastEra[k]]
    /\ UNCHANGED <<directory, life, loaded, votes, outcomes, contents>>

\* A key has one value at each revision.
Fresh(s, k, v) == \A u \in Value : <<k, revision[s], u>> \in versions => u = v

Write(s, k, v) ==
    /\ Serves(s, k)
    /\ Fresh(s, k, v)
    /\ Free(s, k)
    /\ data' = [data EXCEPT ![s, k] = v] /\ store' = [store EXCEPT ![k] = v]
    /\ UNCHANGED <<directory, life, counters, votes, outcomes, locked, applied, dropped>>

\* The home's own part is a branch that begins and ends in the step that commits.
Prepare(x, s, k, v) ==
    /\ <<x, k>> \in Writes
    /\ Serves(s, k)
    /\ Free(s, k)
    /\ x \notin committed
    /\ locked' = locked \cup {<<x, s, k>>} /\ voted' = voted \cup {<<x, s, k>>}
    /\ wants' = [wants EXCEPT ![x, k] = v]
    /\ UNCHANGED <<directory, life, counters, outcomes, data, store, applied, dropped>>

Commit(x) ==
    /\ Active(Home[x])
    /\ \A k \in Key : <<x, k>> \in Writes => \E s \in Shard : <<x, s, k>> \in voted
    /\ x \notin fenced
    /\ x \notin committed
    /\ committed' = committed \cup {x}
    /\ decided' = decided \cup {<<x, s>> : s \in {s \in Shard : \E k \in Key : <<x, s, k>> \in voted}}
    /\ store' = [k \in Key |-> IF \E s \in Shard : <<x, s, k>> \in voted THEN wants[x, k] ELSE store[k]]
    /\ UNCHANGED <<directory, life, counters, votes, fenced, refused, data, locked, applied, dropped>>

\* A home that has no decision, in any phase, presumes an abort.
Refuse(x) ==
    /\ \A s \in Shard : <<x, s>> \notin decided
    /\ fenced' = fenced \cup {x} /\ refused' = refused \cup {x}
    /\ UNCHANGED <<directory, life, counters, votes, decided, committed, contents>>

\* Any node responds for a gone home, without its state.
RefuseForGone(x) ==
    /\ Home[x] \in gone
    /\ refused' = refused \cup {x}
    /\ UNCHANGED <<directory, life, counters, votes, decided, fenced, committed, contents>>

Apply(x, s, k) ==
    /\ <<x, s, k>> \in locked
    /\ x \in committed
    /\ Fresh(s, k, wants[x, k])
    /\ applied' = applied \cup {<<x, k>>}
    /\ data' = [data EXCEPT ![s, k] = wants[x, k]] /\ locked' = locked \ {<<x, s, k>>}
    /\ UNCHANGED <<directory, life, counters, votes, outcomes, store, dropped>>

Drop(x, s, k) ==
    /\ <<x, s, k>> \in locked
    /\ x \in refused
    /\ locked' = locked \ {<<x, s, k>>} /\ dropped' = dropped \cup {x}
    /\ UNCHANGED <<directory, life, counters, votes, outcomes, data, store, applied>>

\* Any node acknowledges for a gone shard.  The other case is a fact too, since
\* a committed transaction gets no more branches.
Acknowledge(x, s) ==
    /\ s \in gone \/ \A k \in Key : <<x, s, k>> \notin locked
    /\ decided' = decided \ {<<x, s>>}
    /\ UNCHANGED <<directory, life, counters, votes, fenced, committed, refused, contents>>

-----------------------------------------------------------------------------
Next ==
    \/ \E h \in Handoff : Begin(h) \/ Finish(h) \/ Abort(h)
    \/ \E h \in Handoff, s \in Shard : Copied(h, s) \/ Drain(s, h) \/ Freeze(s, h)
    \/ \E h \in Handoff, k \in Key, t \in Shard : Assign(h, k, t)
    \/ \E t \in Shard, h \in Handoff, k \in Key, v \in Value, r, e \in Number : Seal(t, h, k, v, r, e) \/ Load(t, h, k, v, r, e)
    \/ \E s \in Shard, k \in Key : Read(s, k)
    \/ \E t \in Shard, k \in Key, q, r \in Number : Pass(t, k, q, r)
    \/ \E t \in Shard, k \in Key, r \in Number, v \in Value : Patch(t, k, r, v)
    \/ \E s \in Shard : Resume(s) \/ Thaw(s) \/ Retire(s) \/ Settle(s) \/ Forget(s)
    \/ \E s \in Shard, r, e \in Number : Raise(s, r, e)
    \/ \E s \in Shard, k \in Key, v \in Value : Write(s, k, v)
    \/ \E x \in Tx, s \in Shard, k \in Key, v \in Value : Prepare(x, s, k, v)
    \/ \E x \in Tx : Commit(x) \/ Refuse(x) \/ RefuseForGone(x)
    \/ \E x \in Tx, s \in Shard, k \in Key : Apply(x, s, k) \/ Drop(x, s, k)
    \/ \E x \in Tx, s \in Shard : Acknowledge(x, s)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
OneServer == \A s, t \in Shard, k \in Key : Serves(s, k) /\ Serves(t, k) => s = t

\* A read of a key that is not locked returns the value in the plain map.
LatestValue == \A s \in Shard, k \in Key : Serves(s, k) /\ Free(s, k) => data[s, k] = store[k]

\* In every phase the listed shard exists and has the value, or a branch that
\* will write it.
NothingIsLost ==
    \A k \in Key :
        /\ owner[k] \notin gone
        /\ (\A x \in committed : <<x, owner[k], k>> \notin locked) => data[owner[k], k] = store[k]
        /\ \A x \in committed : <<x, owner[k], k>> \in locked => wants[x, k] = store[k]

NeverBack ==
    \A s \in Shard, k \in Key : Serves(s, k) => revision[s] >= lastRevision[k] /\ era[s] >= lastEra[k]

Atomic == \A x \in committed : x \notin dropped

\* A transaction writes all its keys or none.  Only a committed one writes.  Each
\* of its keys is then written, or locked in the listed shard by a branch that,
\* by Atomic, ends only by writing it.
AllOrNone ==
    /\ \A <<x, k>> \in applied : x \in committed /\ <<x, k>> \in Writes
    /\ \A <<x, k>> \in Writes : x \in committed => <<x, k>> \in applied \/ <<x, owner[k], k>> \in locked
=============================================================================
