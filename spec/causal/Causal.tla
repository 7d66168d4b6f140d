------------------------------- MODULE Causal -------------------------------
(***************************************************************************)
(* A causally consistent store, at the grain of the Go package kv/causal:  *)
(* one action for each rule of the code, of the same name, with the        *)
(* storage of each node, what of it is not durable yet, crashes and        *)
(* recovery.                                                               *)
(*                                                                         *)
(* A node pushes its own updates to all others, and asks them by digests   *)
(* for what it lacks.  They answer from their log, or with an image of     *)
(* their values, in parts.  Sizes are counted in updates, not in bytes.    *)
(*                                                                         *)
(* The comment of an action ends with the function that implements it.     *)
(* The network may lose, duplicate and reorder: messages is the set of all *)
(* that were ever sent, and one of them is lost by never being received.   *)
(* Timers may fire at any moment.                                          *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets, TLC

CONSTANTS
    Nodes,          \* numbers from 1 on
    Ops,            \* what clients ask, as in CausalStore; each session asks its own one after the other
    PerMessage,     \* how many updates a message has at most
    LogSize,        \* how many the log has at most
    HoldSize,       \* how many messages a node holds at most
    Links,          \* pairs <<n, p>>: messages of n arrive at p
    Gossips,        \* pairs <<n, p>>: n sends digests to p
    Suspected,      \* the peers for which the timers GiveUp and Discard may fire
    MaxCrashes,     \* how many crashes there are at most
    Crashing,       \* the nodes that may crash
    Dead            \* those that do not recover

VARIABLES
    up,             \* which nodes run
    shown,          \* the replica that each node shows
    disk,           \* what its storage holds for certain
    unsynced,       \* its records in flight, oldest first, with what waits for each
    queued,         \* the writes that wait for Flush
    held,           \* the messages that wait for what they depend on
    offers,         \* the image that it keeps for each peer
    transfer,       \* from whom it fetches an image, and which part is next
    silent,         \* the peers to which it does not push
    messages,       \* all messages ever sent
    status,         \* of each of Ops: "waiting", "asked", "told" or "unknown"
    token,          \* the vector of each session
    answers,        \* the values that each read has returned
    made,           \* history: the dot of each write that is in flight or durable, and what it depends on
    crashes         \* how many crashes there were

nodeVars == <<up, shown, disk, unsynced, queued, held, offers, transfer, silent>>
clientVars == <<status, token, answers, made, crashes>>
vars == <<nodeVars, messages, clientVars>>

\* Pairs <<n, p>>: the timer Suspect of n may fire for p.  Models may replace it.  If it is empty, nodes watch no peers.
Watched == {}

Sessions == {Ops[k].session : k \in DOMAIN Ops}
Empty == [k \in {} |-> k]
Range(s) == {s[i] : i \in DOMAIN s}
Max(S) == CHOOSE x \in S : \A y \in S : y <= x

-----------------------------------------------------------------------------
\* Vectors and updates.  An update is [node, count, rank, key, value, replaces], and deletes if its value is 0.

Zero == [n \in Nodes |-> 0]
Has(v, u) == u.count <= v[u.node]
Covers(v, w) == \A n \in Nodes : w[n] <= v[n]
Join(v, w) == [n \in Nodes |-> IF v[n] >= w[n] THEN v[n] ELSE w[n]]
Meet(v, w) == [n \in Nodes |-> IF v[n] <= w[n] THEN v[n] ELSE w[n]]
Dots(U) == [n \in Nodes |-> Max({0} \cup {u.count : u \in {u \in U : u.node = n}})]

RECURSIVE Total(_, _)
Total(v, n) == IF n = 0 THEN 0 ELSE v[n] + Total(v, n - 1)

\* The order of updates, and that of the values of an image.
Earlier(u, w) == u.rank < w.rank \/ (u.rank = w.rank /\ u.node < w.node)
Lower(u, w) == u.key < w.key \/ (u.key = w.key /\ Earlier(u, w))
Place(u, U) == 1 + Cardinality({w \in U : Earlier(w, u)})

-----------------------------------------------------------------------------
\* Replicas: the fold of records.

NoImage == [of |-> Zero, values |-> {}]
NoReplica == [seen |-> Zero, values |-> {}, log |-> {}, staged |-> NoImage]
NoTransfer == [source |-> 0, of |-> Zero, offset |-> 0]

\* A log that is too long loses the oldest update of its longest run.
RECURSIVE Trimmed(_)
Trimmed(log) ==
    LET length(n) == Cardinality({u \in log : u.node = n})
        longest == CHOOSE n \in Nodes : \A p \in Nodes : length(p) < length(n) \/ (length(p) = length(n) /\ n <= p)
        oldest == CHOOSE u \in log : u.node = longest /\ \A w \in log : w.node = longest => u.count <= w.count
    IN IF Cardinality(log) <= LogSize THEN log ELSE Trimmed(log \ {oldest})

AddBatch(r, U) ==
    [r EXCEPT !.seen = Join(@, Dots(U)),
              !.values = {v \in @ \cup U : v.value # 0 /\ \A u \in U : u.key = v.key => ~Has(u.replaces, v)},
              !.log = Trimmed(@ \cup U)]

\* A value that one side has seen and no longer has was replaced.
Merge(r, image) ==
    [r EXCEPT !.seen = Join(@, image.of),
              !.values = {v \in @ : v \in image.values \/ ~Has(image.of, v)} \cup {v \in image.values : ~Has(r.seen, v)},
              !.log = {u \in @ : image.of[u.node] <= r.seen[u.node]}]

AddPart(r, p) ==
    LET image == [of |-> p.of, values |-> p.values \cup IF p.offset = 0 THEN {} ELSE r.staged.values]
        staging == [r EXCEPT !.staged = image]
    IN IF p.last THEN Merge(staging, image) ELSE staging

Add(r, record) ==
    LET next == IF record.type = "batch" THEN AddBatch(r, record.updates) ELSE AddPart(r, record)
    IN IF Covers(next.seen, next.staged.of) THEN [next EXCEPT !.staged = NoImage] ELSE next

\* A vector after a record.
Grown(v, record) ==
    IF record.type = "batch" THEN Join(v, Dots(record.updates)) ELSE IF record.last THEN Join(v, record.of) ELSE v

\* What node n shows when its first i records in flight are durable, and when all are.
RECURSIVE After(_, _)
After(n, i) == IF i = 0 THEN shown[n].seen ELSE Grown(After(n, i - 1), unsynced[n][i].record)
Accepted(n) == After(n, Len(unsynced[n]))

-----------------------------------------------------------------------------
\* Messages and records.

Updates(after, U, more) == [type |-> "updates", after |-> after, updates |-> U, more |-> more]
Digest(have) == [type |-> "digest", have |-> have]
Fetch(of, offset) == [type |-> "fetch", of |-> of, offset |-> offset]
Batch(U) == [type |-> "batch", updates |-> U]
Part(image, offset) ==
    [type |-> "part", of |-> image.of, offset |-> offset, last |-> Cardinality(image.values) <= offset + PerMessage,
     values |-> {v \in image.values : Cardinality({w \in image.values : Lower(w, v)}) \in offset..(offset + PerMessage - 1)}]

Envelope(n, p, body) == [from |-> n, to |-> p, body |-> body]
Send(n, p, body) == messages' = messages \cup {Envelope(n, p, body)}
\* Every message that arrives shows that its sender is alive.
Arrives(m, type) ==
    /\ m.body.type = type /\ up[m.to] /\ <<m.from, m.to>> \in Links
    /\ silent' = [silent EXCEPT ![m.to] = @ \ {m.from}]

\* Node n writes a record.  Messages and clients wait until it is durable.  A transfer t ends when it has no more news.
Save(n, record, sends, clients, t) ==
    /\ unsynced' = [unsynced EXCEPT ![n] = Append(@, [record |-> record, sends |-> sends, clients |-> clients])]
    /\ transfer' = [transfer EXCEPT ![n] = IF Covers(Grown(Accepted(n), record), t.of) THEN NoTransfer ELSE t]

-----------------------------------------------------------------------------
\* Clients

\* The session of k has ended all that comes before k, and its node shows all that it has seen.
Asks(k) ==
    /\ status[k] = "waiting"
    /\ \A j \in 1..(k - 1) : Ops[j].session = Ops[k].session => status[j] \in {"told", "unknown"}
    /\ up[Ops[k].node]
    /\ Covers(shown[Ops[k].node].seen, token[Ops[k].session])

\* The context of write k names the values of its key that its session has read last.
Context(k) ==
    LET reads == {j \in DOMAIN answers : j < k /\ Ops[j].session = Ops[k].session /\ Ops[j].key = Ops[k].key}
    IN IF reads = {} THEN Zero ELSE Dots({made[j] : j \in Range(answers[Max(reads)])})

\* Client k reads the values of a key.
\* Go: read
Read(k) ==
    LET r == shown[Ops[k].node]
        V == {v \in r.values : v.key = Ops[k].key}
    IN
    /\ Ops[k].kind = "read" /\ Asks(k)
    /\ status' = [status EXCEPT ![k] = "told"]
    /\ token' = [token EXCEPT ![Ops[k].session] = Join(@, r.seen)]
    /\ answers' = answers @@ k :> [i \in 1..Cardinality(V) |-> (CHOOSE v \in V : Place(v, V) = i).value]
    /\ UNCHANGED <<nodeVars, messages, made, crashes>>

\* Client k asks for a write, which waits for Flush.
\* Go: write
Write(k) ==
    /\ Ops[k].kind # "read" /\ Asks(k)
    /\ status' = [status EXCEPT ![k] = "asked"]
    /\ queued' = [queued EXCEPT ![Ops[k].node] = Append(@, k)]
    /\ UNCHANGED <<up, shown, disk, unsynced, held, offers, transfer, silent, messages, token, answers, made, crashes>>

\* The vector v with the updates of all held messages that can follow it.
RECURSIVE Reach(_, _)
Reach(v, H) ==
    LET ready == {h \in H : Covers(v, h.after)}
    IN IF ready = {} THEN v ELSE Reach(Join(v, Dots(UNION {h.updates : h \in ready})), H \ ready)

\* Node n makes updates of its queued writes, and writes them with the held messages that need wait no longer.
\* Go: flush
Flush(n) ==
    LET q == queued[n]
        accepted == Accepted(n)
        reach == Reach(accepted, Range(held[n]))
        released == {h \in Range(held[n]) : Covers(reach, h.after)}
        past(i) == [shown[n].seen EXCEPT ![n] = accepted[n] + i - 1]
        values(i) == {v \in shown[n].values : v.key = Ops[q[i]].key}
        own == [i \in DOMAIN q |->
                  [node |-> n, count |-> accepted[n] + i, rank |-> Total(past(i), Cardinality(Nodes)) + 1, key |-> Ops[q[i]].key,
                   value |-> IF Ops[q[i]].kind = "delete" THEN 0 ELSE q[i],
                   replaces |-> IF Ops[q[i]].kind = "put" THEN [Dots(values(i)) EXCEPT ![n] = past(i)[n]]
                                ELSE Dots({v \in values(i) : Has(Context(q[i]), v)})]]
        push(i) == Updates(past(i), {own[j] : j \in DOMAIN q \cap i..(i + PerMessage - 1)}, FALSE)
        pushes == {Envelope(n, p, push(i)) : p \in (Nodes \ {n}) \ silent[n], i \in {i \in DOMAIN q : (i - 1) % PerMessage = 0}}
        news == Range(own) \cup {u \in UNION {h.updates : h \in released} : ~Has(accepted, u)}
        index(k) == CHOOSE i \in DOMAIN q : q[i] = k
    IN
    /\ up[n]
    /\ q # << >> \/ released # {}
    /\ IF news = {} THEN UNCHANGED <<unsynced, transfer>> ELSE Save(n, Batch(news), pushes, Range(q), transfer[n])
    /\ queued' = [queued EXCEPT ![n] = << >>]
    /\ held' = [held EXCEPT ![n] = SelectSeq(@, LAMBDA h : h \notin released)]
    /\ made' = made @@ [k \in Range(q) |-> [node |-> n, count |-> own[index(k)].count, past |-> past(index(k))]]
    /\ UNCHANGED <<up, shown, disk, offers, silent, messages, status, token, answers, crashes>>

\* The oldest record of n becomes durable, and is shown.  What has waited for it leaves.
\* Go: persist
Persist(n) ==
    /\ up[n]
    /\ unsynced[n] # << >>
    /\ LET b == Head(unsynced[n]) IN
       /\ disk' = [disk EXCEPT ![n] = Add(@, b.record)]
       /\ shown' = [shown EXCEPT ![n] = Add(@, b.record)]
       /\ messages' = messages \cup b.sends
       /\ status' = [k \in DOMAIN Ops |-> IF k \in b.clients THEN "told" ELSE status[k]]
       /\ token' = [s \in Sessions |-> Join(token[s], Dots({made[k] : k \in {k \in b.clients : Ops[k].session = s}}))]
    /\ unsynced' = [unsynced EXCEPT ![n] = Tail(@)]
    /\ UNCHANGED <<up, queued, held, offers, transfer, silent, answers, made, crashes>>

-----------------------------------------------------------------------------
\* Updates

\* Node n tells p what it has.  While it fetches an image, it only asks for the next part again.
\* Go: gossip
Gossip(n, p) ==
    LET t == transfer[n] IN
    /\ up[n]
    /\ <<n, p>> \in Gossips
    /\ IF t = NoTransfer THEN Send(n, p, Digest(Accepted(n)))
       ELSE IF t.source = p THEN Send(n, p, Fetch(t.of, t.offset)) ELSE UNCHANGED messages
    /\ UNCHANGED <<nodeVars, clientVars>>

\* A digest arrives that lacks something.  The answer is the first of that, whoever has written it, or the first part of
\* an image if the log does not go back that far.
\* Go: handleDigest
DigestArrives(m) ==
    LET n == m.to
        r == shown[n]
        have == m.body.have
        lacks == {u \in r.log : ~Has(have, u)}
        logged == \A p \in Nodes : r.seen[p] - have[p] <= Cardinality({u \in lacks : u.node = p})
        image == IF Covers(have, offers[n][m.from].of) THEN [of |-> r.seen, values |-> r.values] ELSE offers[n][m.from]
    IN
    /\ Arrives(m, "digest")
    /\ ~Covers(have, r.seen)
    /\ IF logged
       THEN /\ Send(n, m.from, Updates(Meet(have, r.seen), {u \in lacks : Place(u, lacks) <= PerMessage}, Cardinality(lacks) > PerMessage))
            /\ UNCHANGED offers
       ELSE /\ Send(n, m.from, Part(image, 0))
            /\ offers' = [offers EXCEPT ![n][m.from] = image]
    /\ UNCHANGED <<up, shown, disk, unsynced, queued, held, transfer, clientVars>>
HandleDigest == \E m \in messages : DigestArrives(m)

\* Updates arrive of which some are news.  They are written, or held if the node lacks what they depend on.
\* Go: handleUpdates
UpdatesArrive(m) ==
    LET n == m.to
        accepted == Accepted(n)
        news == {u \in m.body.updates : ~Has(accepted, u)}
        again == IF m.body.more THEN {Envelope(n, m.from, Digest(Join(accepted, Dots(news))))} ELSE {}
        h == [m.body EXCEPT !.more = FALSE]
    IN
    /\ Arrives(m, "updates")
    /\ news # {}
    /\ IF Covers(accepted, m.body.after)
       THEN /\ Save(n, Batch(news), again, {}, transfer[n])
            /\ UNCHANGED held
       ELSE /\ HoldSize > 0 /\ h \notin Range(held[n])
            /\ held' = [held EXCEPT ![n] = Append(IF Len(@) = HoldSize THEN Tail(@) ELSE @, h)]
            /\ UNCHANGED <<unsynced, transfer>>
    /\ UNCHANGED <<up, shown, disk, queued, offers, messages, clientVars>>
HandleUpdates == \E m \in messages : UpdatesArrive(m)

-----------------------------------------------------------------------------
\* Images

\* A peer asks for a part of the image that is kept for it.
\* Go: handleFetch
FetchArrives(m) ==
    LET image == offers[m.to][m.from] IN
    /\ Arrives(m, "fetch")
    /\ image.of = m.body.of
    /\ Send(m.to, m.from, Part(image, m.body.offset))
    /\ UNCHANGED <<up, shown, disk, unsynced, queued, held, offers, transfer, clientVars>>
HandleFetch == \E m \in messages : FetchArrives(m)

\* The next part of an image with news arrives, or the first if the node fetches none.
\* Go: handlePart
PartArrives(m) ==
    LET n == m.to
        p == m.body
        next == [source |-> m.from, of |-> p.of, offset |-> p.offset + Cardinality(p.values)]
        ask == IF p.last THEN Digest(Join(Accepted(n), p.of)) ELSE Fetch(next.of, next.offset)
    IN
    /\ Arrives(m, "part")
    /\ ~Covers(Accepted(n), p.of)
    /\ p.offset = transfer[n].offset
    /\ transfer[n] # NoTransfer => transfer[n].of = p.of
    /\ Save(n, p, {Envelope(n, m.from, ask)}, {}, next)
    /\ UNCHANGED <<up, shown, disk, queued, held, offers, messages, clientVars>>
HandlePart == \E m \in messages : PartArrives(m)

\* Node n stops waiting for the next part.  That it has no record in flight is a bound: otherwise it could write the first
\* part again and again.
\* Go: giveUp
GiveUp(n) ==
    /\ transfer[n].source \in Suspected
    /\ unsynced[n] = << >>
    /\ transfer' = [transfer EXCEPT ![n] = NoTransfer]
    /\ UNCHANGED <<up, shown, disk, unsynced, queued, held, offers, silent, messages, clientVars>>

\* Node n drops the image that it keeps for p.
\* Go: discard
Discard(n, p) ==
    /\ p \in Suspected
    /\ offers[n][p] # NoImage
    /\ offers' = [offers EXCEPT ![n][p] = NoImage]
    /\ UNCHANGED <<up, shown, disk, unsynced, queued, held, transfer, silent, messages, clientVars>>

-----------------------------------------------------------------------------
\* Silent peers

\* Node n has received nothing from p for too long, and stops pushing to it.
\* Go: suspect
Suspect(n, p) ==
    /\ up[n]
    /\ <<n, p>> \in Watched
    /\ p \notin silent[n]
    /\ silent' = [silent EXCEPT ![n] = @ \cup {p}]
    /\ UNCHANGED <<up, shown, disk, unsynced, queued, held, offers, transfer, messages, clientVars>>

\* A message arrives that no other action takes.  It only shows that its sender is alive.
\* Go: heartbeat
HeartbeatArrives(m) ==
    /\ Watched # {}
    /\ ~ENABLED (DigestArrives(m) \/ UpdatesArrive(m) \/ FetchArrives(m) \/ PartArrives(m))
    /\ Arrives(m, m.body.type)
    /\ UNCHANGED <<up, shown, disk, unsynced, queued, held, offers, transfer, messages, clientVars>>
Heartbeat == \E m \in messages : HeartbeatArrives(m)

-----------------------------------------------------------------------------
\* Faults

RECURSIVE Kept(_, _)
Kept(n, i) == IF i = 0 THEN disk[n] ELSE Add(Kept(n, i - 1), unsynced[n][i].record)

\* A node crashes.  Any number of the records in flight, oldest first, have reached its storage.
Crash(n) ==
    /\ crashes < MaxCrashes
    /\ n \in Crashing
    /\ up[n]
    /\ up' = [up EXCEPT ![n] = FALSE]
    /\ \E i \in 0..Len(unsynced[n]) :
         /\ disk' = [disk EXCEPT ![n] = Kept(n, i)]
         /\ made' = [k \in {k \in DOMAIN made : made[k].node = n => Has(Kept(n, i).seen, made[k])} |-> made[k]]
    /\ shown' = [shown EXCEPT ![n] = NoReplica]
    /\ unsynced' = [unsynced EXCEPT ![n] = << >>]
    /\ queued' = [queued EXCEPT ![n] = << >>]
    /\ held' = [held EXCEPT ![n] = << >>]
    /\ offers' = [offers EXCEPT ![n] = [p \in Nodes |-> NoImage]]
    /\ transfer' = [transfer EXCEPT ![n] = NoTransfer]
    /\ silent' = [silent EXCEPT ![n] = {}]
    /\ status' = [k \in DOMAIN Ops |-> IF status[k] = "asked" /\ Ops[k].node = n THEN "unknown" ELSE status[k]]
    /\ crashes' = crashes + 1
    /\ UNCHANGED <<messages, token, answers>>

\* A node that is down starts from what its storage holds.
\* Go: recoverNode
Recover(n) ==
    /\ ~up[n]
    /\ n \notin Dead
    /\ up' = [up EXCEPT ![n] = TRUE]
    /\ shown' = [shown EXCEPT ![n] = disk[n]]
    /\ UNCHANGED <<disk, unsynced, queued, held, offers, transfer, silent, messages, clientVars>>

-----------------------------------------------------------------------------
Init ==
    /\ up = [n \in Nodes |-> TRUE]
    /\ shown = [n \in Nodes |-> NoReplica]
    /\ disk = [n \in Nodes |-> NoReplica]
    /\ unsynced = [n \in Nodes |-> << >>]
    /\ queued = [n \in Nodes |-> << >>]
    /\ held = [n \in Nodes |-> << >>]
    /\ offers = [n \in Nodes |-> [p \in Nodes |-> NoImage]]
    /\ transfer = [n \in Nodes |-> NoTransfer]
    /\ silent = [n \in Nodes |-> {}]
    /\ messages = {}
    /\ status = [k \in DOMAIN Ops |-> "waiting"]
    /\ token = [s \in Sessions |-> Zero]
    /\ answers = Empty
    /\ made = Empty
    /\ crashes = 0

\* TLC names an edge by the outermost action whose parameters are constants: so messages are found inside the actions.
Next ==
    \/ \E k \in DOMAIN Ops : Read(k)
    \/ \E k \in DOMAIN Ops : Write(k)
    \/ \E n \in Nodes : Flush(n)
    \/ \E n \in Nodes : Persist(n)
    \/ \E n \in Nodes, p \in Nodes : Gossip(n, p)
    \/ HandleDigest
    \/ HandleUpdates
    \/ HandleFetch
    \/ HandlePart
    \/ \E n \in Nodes : GiveUp(n)
    \/ \E n \in Nodes, p \in Nodes : Discard(n, p)
    \/ \E n \in Nodes, p \in Nodes : Suspect(n, p)
    \/ Heartbeat
    \/ \E n \in Nodes : Crash(n)
    \/ \E n \in Nodes : Recover(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(***************************************************************************)
(* What holds of Causal: invariants, that it refines CausalStore, and, if  *)
(* nodes crash only so often and all else is fair, that in the end all     *)
(* living nodes show the same.                                             *)
(***************************************************************************)

\* For the models.
Op(session, node, kind, key) == [session |-> session, node |-> node, kind |-> kind, key |-> key]

\* The writes that a vector has.
Named(v) == {k \in DOMAIN made : Has(v, made[k])}
Durable == {k \in DOMAIN made : Has(disk[made[k].node].seen, made[k])}

Abstract == INSTANCE CausalStore WITH
    writes <- [k \in Durable |-> [past |-> Named(made[k].past),
                                  place |-> Total(made[k].past, Cardinality(Nodes)) * Cardinality(Nodes) + made[k].node]],
    shown <- [n \in Nodes |-> Named(disk[n].seen)],
    seen <- [s \in Sessions |-> Named(token[s])]

RefinesCausalStore == Abstract!Spec

-----------------------------------------------------------------------------
\* Invariants

\* A node that runs shows what is durable, and nothing else.
ShownIsDurable == \A n \in Nodes : up[n] => shown[n] = disk[n]

\* What a client was told is durable, and its session has it.
ToldIsKept == \A k \in DOMAIN Ops : status[k] = "told" /\ Ops[k].kind # "read" => k \in Durable \cap Named(token[Ops[k].session])

\* No node has a write without all that it depends on.
Closed == \A n \in Nodes : \A k \in Named(disk[n].seen) : Covers(disk[n].seen, made[k].past)

\* The values of a node follow from its vector: those that no write in it has replaced.
ValuesFollow ==
    \A n \in Nodes : {v.value : v \in disk[n].values} = UNION {Abstract!Values(Named(disk[n].seen), Ops[k].key) : k \in DOMAIN Ops}

\* Logs and messages have their sizes, and a deletion is kept only in the log.
Bounded ==
    /\ \A n \in Nodes : Cardinality(disk[n].log) <= LogSize /\ Len(held[n]) <= HoldSize /\ \A v \in disk[n].values : v.value # 0
    /\ \A m \in messages :
         /\ m.body.type = "updates" => Cardinality(m.body.updates) <= PerMessage
         /\ m.body.type = "part" => Cardinality(m.body.values) <= PerMessage

-----------------------------------------------------------------------------
(***************************************************************************)
(* Liveness.  Clients need do nothing, and nodes crash at most MaxCrashes  *)
(* times: so every run has a tail without faults.  In it records become    *)
(* durable, timers fire, nodes that are not Dead recover, and messages     *)
(* arrive between a living node and those to which it gossips.  Updates    *)
(* need arrive only after a digest has asked for them.                     *)
(*                                                                         *)
(* The models suspect only Dead nodes: the timers of a transfer are longer *)
(* than a round trip in the end.  Parts are strongly fair, because a late  *)
(* first part of a Dead node may keep a node busy again and again.         *)
(***************************************************************************)
Living == Nodes \ Dead
Between(m, n, p) == m.from = n /\ m.to = p

\* Updates of p for n count as an answer once n has sent a digest of all that it has.
IsAnswer(m, n, p) == Between(m, p, n) /\ m.body.type = "updates" /\ Envelope(n, p, Digest(Accepted(n))) \in messages

Fairness ==
    /\ \A n \in Living : WF_vars(Persist(n)) /\ WF_vars(Flush(n)) /\ WF_vars(Recover(n)) /\ WF_vars(GiveUp(n))
    /\ \A l \in Gossips \cap (Living \X Living) :
         /\ SF_vars(Gossip(l[1], l[2]))
         /\ WF_vars(\E m \in messages : Between(m, l[1], l[2]) /\ (DigestArrives(m) \/ FetchArrives(m)))
         /\ WF_vars(\E m \in messages : IsAnswer(m, l[1], l[2]) /\ Covers(Accepted(l[1]), m.body.after) /\ UpdatesArrive(m))
         /\ SF_vars(\E m \in messages : Between(m, l[2], l[1]) /\ PartArrives(m))

FairSpec == Spec /\ Fairness

\* In the end a living node shows all that the living nodes show to which it gossips.  Where all gossip to all, they show
\* the same, and without Dead nodes that is all writes.
Converges ==
    <>[](\A l \in Gossips \cap (Living \X Living) :
           LET r == shown[l[1]]
               o == shown[l[2]]
           IN up[l[1]] /\ up[l[2]] /\ Covers(r.seen, o.seen) /\ (r.seen = o.seen => r.values = o.values))

-----------------------------------------------------------------------------
\* Values of the default model, Causal.cfg, that a configuration file cannot express.
DefaultOps == <<Op(1, 1, "put", 1), Op(2, 1, "put", 1), Op(1, 2, "read", 1)>>
DefaultLinks == {<<1, 2>>, <<2, 1>>}
DefaultGossips == {<<2, 1>>}
=============================================================================
