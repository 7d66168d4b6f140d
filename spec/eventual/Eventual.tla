------------------------------ MODULE Eventual ------------------------------
(***************************************************************************)
(* One partition of a store without a leader, at the grain of the Go       *)
(* package kv/eventual: one action for each rule of the code, of the same  *)
(* name, with the storage of each node, what of it is not durable yet,     *)
(* crashes and recovery.                                                   *)
(*                                                                         *)
(* A write is named by its dot <<node, count>>.  An entry has the siblings *)
(* that are live, and the dots that were seen.  A node covers the dots     *)
(* whose effect it has, whatever their keys; it stores of an entry only    *)
(* what it has seen beyond those.  So a tombstone disappears by itself.    *)
(*                                                                         *)
(* The Merkle tree has two levels: the range 0 has all keys, and the range *)
(* k only the key k.  A hash is the thing itself.                          *)
(*                                                                         *)
(* The comment of an action ends with the function that implements it.     *)
(* The network may lose, duplicate and reorder: messages is the set of all *)
(* that were ever sent, and one of them is lost by never being received.   *)
(* Timers are always pending, and may fire at any moment.                  *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets, TLC

CONSTANTS
    Nodes,          \* numbers from 1 on
    Keys,           \* numbers from 1 on
    Rings,          \* a sequence of nodes for each version, from 0 on: the first N own the partition, the others stand in
    N, R, W,        \* how many owners there are, and how many nodes a read and a write wait for
    Sloppy,         \* TRUE if stand-ins count for quorums
    PageKeys,       \* how many keys a page has at most
    Ops,            \* what clients ask, a sequence of [kind, node, key, context, after, suspects]; a put writes its own index
    Links,          \* pairs <<n, p>>: the timer of n for p fires
    Lost,           \* pairs <<type, n>>: such messages never reach n
    MaxInFlight,    \* with so many records in flight, a node waits for its disk
    MaxCrashes,     \* how many crashes there are at most
    Crashing        \* the nodes that may crash

VARIABLES
    up,             \* which nodes run
    disk,           \* what the storage of each node holds for certain
    unsynced,       \* its records in flight, oldest first: the data after each, and the effects that wait for it
    requests,       \* its requests that wait for other nodes
    moves,          \* how far the partition has moved from or to it
    messages,       \* all messages ever sent
    status,         \* of each of Ops: "waiting", "asked", "done" or "failed"
    found,          \* what each read has returned
    earlier,        \* which of Ops were done when each read was asked
    crashes         \* how many crashes there were

vars == <<up, disk, unsynced, requests, moves, messages, status, found, earlier, crashes>>

-----------------------------------------------------------------------------
\* Entries, and the data of a node.

Void == [live |-> {}, seen |-> {}]
Knowing(e, dots) == [e EXCEPT !.seen = @ \cup dots]
Beyond(e, dots) == [e EXCEPT !.seen = @ \ dots]

\* A sibling stays unless the other side has seen it and no longer has it.
Merge(a, b) ==
    [live |-> (a.live \cap b.live) \cup {s \in a.live : s.dot \notin b.seen} \cup {s \in b.live : s.dot \notin a.seen},
     seen |-> a.seen \cup b.seen]

NoData == [version |-> 0, waiting |-> FALSE, count |-> 0, covered |-> {}, entries |-> [k \in Keys |-> Void]]
Get(d, k) == Knowing(d.entries[k], d.covered)
Set(d, k, e) == [d EXCEPT !.entries[k] = Beyond(e, d.covered)]
Cover(d, dots) == [d EXCEPT !.covered = @ \cup dots, !.entries = [k \in Keys |-> Beyond(d.entries[k], dots)]]
IsEmpty(d) == d.covered = {} /\ \A k \in Keys : d.entries[k] = Void

KeysOf(range) == IF range = 0 THEN Keys ELSE {range}
NoSum == [live |-> {}, seen |-> {}]
Sum(d, range) ==
    [live |-> UNION {{s.dot : s \in d.entries[k].live} : k \in KeysOf(range)},
     seen |-> UNION {{<<k, dot>> : dot \in d.entries[k].seen} : k \in KeysOf(range)}]

-----------------------------------------------------------------------------
\* Rings.

Ring(v) == Rings[v + 1]
Members(v) == {Ring(v)[i] : i \in DOMAIN Ring(v)}
Owners(v) == {Ring(v)[i] : i \in 1..N}
Before(v) == IF v = 0 THEN 0 ELSE v - 1
Peers(v) == Members(v) \cup Members(Before(v))

Owns(n, d) == n \in Owners(d.version)
Serves(n, d) == Owns(n, d) /\ ~d.waiting
Joins(n, d) == Owns(n, d) /\ d.waiting
Holds(n, d) == ~Owns(n, d) /\ ~IsEmpty(d)

\* From how many previous owners a new owner must have the partition: they meet every read quorum and every write quorum.
Strict == ~Sloppy /\ R + W > N
Sources == IF Strict THEN N - (IF R < W THEN R ELSE W) + 1 ELSE 1

-----------------------------------------------------------------------------
\* A step is a record of all that it can change.  Handlers make it from Begin, and Take carries it out.

NoMove == [told |-> {}, handed |-> {}, sources |-> {}, survivors |-> {}, salvaged |-> {}]
Data(n) == IF unsynced[n] = << >> THEN disk[n] ELSE unsynced[n][Len(unsynced[n])].data
Begin(n) == [node |-> n, data |-> Data(n), requests |-> requests[n], move |-> moves[n], sends |-> {}, replies |-> {}]

Store(s, d) == IF d = s.data THEN s ELSE [s EXCEPT !.data = d, !.move.handed = {}]
Send(s, to, body) ==
    [s EXCEPT !.sends = @ \cup {[from |-> s.node, to |-> p, version |-> s.data.version, body |-> body] : p \in to \ {s.node}}]
Reply(id, outcome, e) == [id |-> id, status |-> outcome, entry |-> e]
Fail(s) == [s EXCEPT !.requests = {}, !.replies = {Reply(r.id, "failed", Void) : r \in s.requests}]

\* Messages and answers leave a node.  clients is their status before that.
Leave(sends, replies, clients) ==
    LET answered == {r.id : r \in replies}
        answer(k) == CHOOSE r \in replies : r.id = k
    IN
    /\ messages' = messages \cup sends
    /\ status' = [k \in DOMAIN Ops |-> IF k \in answered THEN answer(k).status ELSE clients[k]]
    /\ found' = [k \in DOMAIN Ops |-> IF k \in answered THEN answer(k).entry ELSE found[k]]

\* Nothing leaves a node before all that it has written is durable.
Take(s, clients) ==
    LET n == s.node
        batches == IF s.data = Data(n) THEN unsynced[n] ELSE Append(unsynced[n], [data |-> s.data, sends |-> {}, replies |-> {}])
    IN
    /\ requests' = [requests EXCEPT ![n] = s.requests]
    /\ moves' = [moves EXCEPT ![n] = s.move]
    /\ IF batches = << >>
       THEN Leave(s.sends, s.replies, clients) /\ UNCHANGED unsynced
       ELSE /\ unsynced' = [unsynced EXCEPT ![n] =
                  [batches EXCEPT ![Len(batches)].sends = @ \cup s.sends, ![Len(batches)].replies = @ \cup s.replies]]
            /\ status' = clients
            /\ UNCHANGED <<messages, found>>
    /\ UNCHANGED <<up, disk, crashes>>

Ready(n) == up[n] /\ Len(unsynced[n]) < MaxInFlight
Handles(s) == Take(s, status) /\ UNCHANGED earlier
Reaches(m) == Ready(m.to) /\ <<m.body.type, m.to>> \notin Lost
Arrives(m, type) == m.body.type = type /\ Reaches(m) /\ m.version = Data(m.to).version

\* Client k asks, once those that it follows have ended.
Asks(k, kinds) ==
    /\ Ops[k].kind \in kinds
    /\ status[k] = "waiting"
    /\ \A j \in Ops[k].after : status[j] \in {"done", "failed"}
    /\ Ready(Ops[k].node)
Asked(k) == [status EXCEPT ![k] = "asked"]

-----------------------------------------------------------------------------
\* Reads and writes.

\* The owners that a node asks: not itself while it waits for the partition.
Asking(n, d) == Owners(d.version) \ IF Joins(n, d) THEN {n} ELSE {}

\* A fallback for each owner that is suspected.  The node itself is the first if it is not an owner.
StandIns(n, d, suspects) ==
    LET missing == Cardinality(Owners(d.version) \cap suspects)
        self == IF missing > 0 /\ ~Owns(n, d) THEN {n} ELSE {}
        ring == Ring(d.version)
        free == {i \in (N + 1)..Len(ring) : ring[i] \notin suspects \cup {n}}
    IN self \cup {ring[i] : i \in {i \in free : Cardinality({j \in free : j <= i}) + Cardinality(self) <= missing}}

MergeInto(s, k, e) == Store(s, Set(s.data, k, Merge(Get(s.data, k), e)))
Put(r) == [type |-> "put", id |-> r.id, key |-> r.key, entry |-> r.entry]

Hear(r, from, e) ==
    LET merged == Merge(r.entry, e) IN
    [r EXCEPT !.entry = merged, !.heard = @ \cup {from},
              !.have = (IF merged.live = r.entry.live THEN @ ELSE {}) \cup (IF merged.live = e.live THEN {from} ELSE {})]

\* Request r is answered if a quorum has its entry, and otherwise kept.
Keep(s, r) ==
    LET others == {o \in s.requests : o.id # r.id} IN
    IF Cardinality(r.have) < (IF r.phase = "writing" THEN W ELSE R) THEN [s EXCEPT !.requests = others \cup {r}]
    ELSE [s EXCEPT !.requests = others, !.replies = {Reply(r.id, "done", IF r.phase = "writing" THEN Void ELSE r.entry)}]

\* A read whose quorum does not agree repairs it, and waits for that.
Progress(s, r) ==
    IF r.phase = "reading" /\ Cardinality(r.heard) >= R /\ Cardinality(r.have) < R
    THEN LET own == {s.node} \cap (r.asked \ r.have)
             next == [r EXCEPT !.phase = "repairing", !.heard = {}, !.have = @ \cup own]
         IN Keep(Send(IF own = {} THEN s ELSE MergeInto(s, r.key, r.entry), next.asked \ next.have, Put(next)), next)
    ELSE Keep(s, r)

\* Client k replaces what an earlier read has found.  The node keeps the write, whether it owns the key or not.
\* Go: write
Write(k) ==
    LET op == Ops[k]
        n == op.node
        d == Data(n)
        rest == Merge(Get(d, op.key), [live |-> {}, seen |-> IF op.context = 0 THEN {} ELSE found[op.context].seen])
        dot == <<n, d.count + 1>>
        e == IF op.kind = "delete" THEN rest ELSE [live |-> rest.live \cup {[dot |-> dot, value |-> k]}, seen |-> rest.seen \cup {dot}]
        counted == IF op.kind = "delete" THEN d ELSE [d EXCEPT !.count = @ + 1, !.covered = @ \cup {dot}]
        standIns == StandIns(n, d, op.suspects)
        r == [id |-> k, phase |-> "writing", key |-> op.key, entry |-> e, asked |-> Asking(n, d) \cup IF Sloppy THEN standIns ELSE {},
              heard |-> {}, have |-> IF Sloppy \/ Serves(n, d) THEN {n} ELSE {}]
        s == [Store(Begin(n), Set(counted, op.key, e)) EXCEPT !.move.told = {}]
    IN
    /\ Asks(k, {"put", "delete"})
    /\ Take(Keep(Send(s, r.asked \cup standIns, Put(r)), r), Asked(k))
    /\ UNCHANGED earlier

\* Client k reads.  Stand-ins are asked only if too few owners are trusted.
\* Go: read
Read(k) ==
    LET op == Ops[k]
        n == op.node
        d == Data(n)
        short == Sloppy /\ Cardinality(Asking(n, d) \ op.suspects) < R
        asked == Asking(n, d) \cup IF short THEN StandIns(n, d, op.suspects) \cup {n} ELSE {}
        new == [id |-> k, phase |-> "reading", key |-> op.key, entry |-> Void, asked |-> asked, heard |-> {}, have |-> {}]
        r == IF n \in asked THEN Hear(new, n, Get(d, op.key)) ELSE new
    IN
    /\ Asks(k, {"read"})
    /\ Take(Keep(Send(Begin(n), IF Cardinality(r.heard) < R THEN asked ELSE {}, [type |-> "get", id |-> k, key |-> op.key]), r), Asked(k))
    /\ earlier' = [earlier EXCEPT ![k] = {j \in DOMAIN Ops : status[j] = "done"}]

\* An entry arrives.  At a node that is not an owner it is a hint.
\* Go: handlePut
HandlePut ==
    \E m \in messages :
        /\ Arrives(m, "put")
        /\ LET s == MergeInto(Begin(m.to), m.body.key, m.body.entry)
           IN Handles(IF Sloppy \/ Serves(m.to, s.data) THEN Send(s, {m.from}, [type |-> "ack", id |-> m.body.id]) ELSE s)

\* Go: handleAck
HandleAck ==
    \E m \in messages :
        /\ Arrives(m, "ack")
        /\ \E r \in requests[m.to] :
             /\ r.id = m.body.id /\ r.phase # "reading" /\ m.from \in r.asked \ r.have
             /\ Handles(Keep(Begin(m.to), [r EXCEPT !.have = @ \cup {m.from}]))

\* An owner that waits for the partition does not answer.
\* Go: handleGet
HandleGet ==
    \E m \in messages :
        /\ Arrives(m, "get")
        /\ ~Joins(m.to, Data(m.to))
        /\ Handles(Send(Begin(m.to), {m.from}, [type |-> "got", id |-> m.body.id, key |-> m.body.key, entry |-> Get(Data(m.to), m.body.key)]))

\* Go: handleGot
HandleGot ==
    \E m \in messages :
        /\ Arrives(m, "got")
        /\ \E r \in requests[m.to] :
             /\ r.id = m.body.id /\ r.phase = "reading" /\ m.from \in r.asked \ r.heard
             /\ Handles(Progress(Begin(m.to), Hear(r, m.from, m.body.entry)))

-----------------------------------------------------------------------------
\* Sweeps.  Each message of one says that the taker has all keys before its range, and the first keys of the range.

Sweep(purpose) == [purpose |-> purpose, promise |-> {}, start |-> NoSum]
Pull(sweep, range, first) == [type |-> "pull", sweep |-> sweep, range |-> range, first |-> first]
Compared(d, sweep, range) == IF sweep.purpose \in {"repair", "salvage"} THEN [Sum(d, range) EXCEPT !.seen = {}] ELSE Sum(d, range)

\* The answer to a pull: a page, or the sums of the keys that are left.
Give(s, to, pull) ==
    LET d == s.data
        begun == IF pull.range # 0 \/ pull.first # 0 THEN pull.sweep
                 ELSE [pull.sweep EXCEPT !.promise = d.covered, !.start = IF pull.sweep.purpose = "handoff" THEN Sum(d, 0) ELSE @]
        sweep == IF begun.purpose = "join" /\ begun.promise # d.covered THEN [begun EXCEPT !.purpose = "join behind"] ELSE begun
        stored == {k \in KeysOf(pull.range) : d.entries[k] # Void}
    IN Send(s, {to},
            IF Cardinality(stored) <= PageKeys
            THEN [type |-> "page", sweep |-> sweep, range |-> pull.range, covered |-> d.covered, entries |-> [k \in KeysOf(pull.range) |-> d.entries[k]]]
            ELSE [type |-> "sums", sweep |-> sweep, sums |-> [k \in {k \in Keys : k > pull.first} |-> Compared(d, sweep, k)]])

Owes(s, p) ==
    /\ Holds(s.node, s.data) /\ p \in Owners(s.data.version) \ s.move.handed
    /\ p \notin s.move.told \/ Cardinality(s.move.told) = N
Needs(s, p) == Joins(s.node, s.data) /\ p \in Owners(Before(s.data.version)) \ s.move.sources

\* A salvage pulls two sweeps from each survivor.  After the last, the node serves, and covers the writes of all other nodes.
Misses(s, p) == p \in s.move.survivors \ s.move.salvaged
Orphans(d, survivors) == {dot \in UNION {d.entries[k].seen : k \in Keys} : dot[1] \notin survivors}
Salvaged(s, from) ==
    LET t == [s EXCEPT !.move.salvaged = @ \cup {from}]
        d == [Cover(s.data, Orphans(s.data, s.move.survivors)) EXCEPT !.waiting = FALSE]
    IN IF \E p \in Peers(d.version) : Misses(t, p) THEN t
       ELSE [Store(IF s.data.waiting THEN Fail(s) ELSE s, d) EXCEPT !.move = NoMove]

\* A sweep continues after a range.  Only at its end does the taker cover what the giver has promised.
Advance(s, giver, sweep, range) ==
    IF range # 0 THEN Send(s, {giver}, Pull(sweep, 0, range))
    ELSE LET t == Store(s, Cover(s.data, sweep.promise))
             sources == t.move.sources \cup {giver}
         IN CASE sweep.purpose = "handoff" ->
                    Send(Send(t, {giver}, [type |-> "done", sweep |-> sweep]), {p \in {giver} : Misses(t, p)}, Pull(Sweep("salvage"), 0, 0))
              [] sweep.purpose = "salvage" /\ Misses(t, giver) -> Salvaged(t, giver)
              [] sweep.purpose = "join behind" -> Send(t, {giver}, Pull(Sweep("rejoin"), 0, 0))
              [] sweep.purpose \in {"join", "rejoin"} /\ Needs(t, giver) ->
                    IF Cardinality(sources) < Sources THEN [t EXCEPT !.move.sources = sources]
                    ELSE [Fail(Store(t, [t.data EXCEPT !.waiting = FALSE])) EXCEPT !.move.sources = {}]
              [] OTHER -> t

\* Node n compares with p, hands over to it, or asks it for the partition.
\* Go: offer
Offer(n, p) ==
    LET d == Data(n)
        compare == IF {n, p} \subseteq Owners(d.version) THEN Send(Begin(n), {p}, [type |-> "root", covered |-> d.covered, live |-> Sum(d, 0).live])
                   ELSE Send(Begin(n), {p} \cap Members(d.version), [type |-> "ring"])
        hand == IF Owes(compare, p) THEN Give(compare, p, Pull(Sweep("handoff"), 0, 0)) ELSE compare
        fetch == IF Misses(hand, p) THEN Send(hand, {p}, Pull(Sweep("handoff"), 0, 0)) ELSE hand
    IN
    /\ Ready(n)
    /\ <<n, p>> \in Links
    /\ p \in Peers(d.version)
    /\ Handles(IF Needs(fetch, p) THEN Send(fetch, {p}, Pull(Sweep("join"), 0, 0)) ELSE fetch)

\* A node that has the same siblings as another has the effect of all that the other covers.
\* Go: handleRoot
HandleRoot ==
    \E m \in messages :
        /\ Arrives(m, "root")
        /\ LET s == Begin(m.to)
           IN Handles(IF m.body.live = Sum(s.data, 0).live THEN Store(s, Cover(s.data, m.body.covered))
                      ELSE Send(s, {m.from}, Pull(Sweep("repair"), 0, 0)))

\* A node that waits for the partition is no source of it.
\* Go: handlePull
HandlePull ==
    \E m \in messages :
        /\ Arrives(m, "pull")
        /\ m.body.sweep.purpose \in {"repair", "handoff", "salvage"} \/ ~Data(m.to).waiting
        /\ Handles(Give(Begin(m.to), m.from, m.body))

\* The taker asks for the first key that differs.
\* Go: handleSums
HandleSums ==
    \E m \in messages :
        /\ Arrives(m, "sums")
        /\ LET s == Begin(m.to)
               differ == {k \in DOMAIN m.body.sums : m.body.sums[k] # Compared(s.data, m.body.sweep, k)}
           IN Handles(IF differ = {} THEN Advance(s, m.from, m.body.sweep, 0)
                      ELSE Send(s, {m.from}, Pull(m.body.sweep, CHOOSE k \in differ : \A j \in differ : k <= j, 0)))

\* The taker merges all keys of a range.  Where its siblings stay, it does not note what the giver covers.
\* Go: handlePage
HandlePage ==
    \E m \in messages :
        /\ Arrives(m, "page")
        /\ LET d == Data(m.to)
               theirs == m.body.entries
               merged(k) == LET e == Merge(Get(d, k), Knowing(theirs[k], m.body.covered))
                            IN IF e.live = d.entries[k].live THEN Knowing(d.entries[k], theirs[k].seen) ELSE e
               entries == [k \in Keys |-> IF k \in DOMAIN theirs THEN Beyond(merged(k), d.covered) ELSE d.entries[k]]
           IN Handles(Advance(Store(Begin(m.to), [d EXCEPT !.entries = entries]), m.from, m.body.sweep, m.body.range))

\* When all owners have all that a node has, it drops that.  It keeps its count.
\* Go: handleDone
HandleDone ==
    \E m \in messages :
        /\ Arrives(m, "done")
        /\ Holds(m.to, Data(m.to))
        /\ LET s == Begin(m.to)
               current == m.body.sweep.start = Sum(s.data, 0) /\ m.body.sweep.promise = s.data.covered
               handed == s.move.handed \cup IF current THEN {m.from} ELSE {}
           IN Handles(IF Cardinality(handed) = N THEN [s EXCEPT !.data.covered = {}, !.data.entries = NoData.entries, !.move = NoMove]
                      ELSE [s EXCEPT !.move.told = @ \cup {m.from}, !.move.handed = handed])

-----------------------------------------------------------------------------
\* Other rings.

\* Requests that wait fail.  Only a node that has served the ring before has all acknowledged writes that it should have.
Adopt(s, v) ==
    LET complete == v = s.data.version + 1 /\ Serves(s.node, s.data) IN
    [Fail(s) EXCEPT !.data.version = v, !.data.waiting = ~complete /\ s.node \in Owners(v) \cup Owners(v - 1), !.move = NoMove]

\* Client k begins the next ring.
\* Go: change
Change(k) ==
    LET v == Data(Ops[k].node).version + 1
        s == Send(Adopt(Begin(Ops[k].node), v), Peers(v), [type |-> "ring"])
    IN
    /\ Asks(k, {"change"})
    /\ Take([s EXCEPT !.replies = @ \cup {Reply(k, "done", Void)}], Asked(k))
    /\ UNCHANGED earlier

\* Client k gives its suspects up.  A write that only they have is lost.
\* Go: salvage
Salvage(k) ==
    LET n == Ops[k].node
        survivors == Nodes \ Ops[k].suspects
        idle == [Begin(n) EXCEPT !.move.survivors = {}, !.move.salvaged = {}]
        stranded == Owns(n, idle.data) /\ (idle.data.waiting \/ Orphans(idle.data, survivors) # {})
        s == IF stranded /\ survivors # {} THEN Salvaged([idle EXCEPT !.move.survivors = survivors], n) ELSE idle
    IN
    /\ Asks(k, {"salvage"})
    /\ Take([s EXCEPT !.replies = @ \cup {Reply(k, "done", Void)}], Asked(k))
    /\ UNCHANGED earlier

\* Go: handleRing
HandleRing ==
    \E m \in messages :
        /\ m.body.type = "ring" /\ Reaches(m) /\ m.version > Data(m.to).version
        /\ Handles(Adopt(Begin(m.to), m.version))

\* A message of another version is answered with the node's ring, and with nothing else.  So the one that is behind learns.
\* Go: handleOutdated
HandleOutdated ==
    \E m \in messages :
        /\ Reaches(m)
        /\ m.version < Data(m.to).version \/ (m.version > Data(m.to).version /\ m.body.type # "ring")
        /\ Handles(Send(Begin(m.to), {m.from}, [type |-> "ring"]))

-----------------------------------------------------------------------------
\* Disks and faults.

\* The oldest record of n becomes durable, and what has waited for it leaves.
\* Go: persist
Persist(n) ==
    /\ unsynced[n] # << >>
    /\ disk' = [disk EXCEPT ![n] = Head(unsynced[n]).data]
    /\ unsynced' = [unsynced EXCEPT ![n] = Tail(@)]
    /\ Leave(Head(unsynced[n]).sends, Head(unsynced[n]).replies, status)
    /\ UNCHANGED <<up, requests, moves, earlier, crashes>>

\* A node crashes.  Any number of the records in flight, oldest first, have reached its storage.
Crash(n) ==
    /\ crashes < MaxCrashes
    /\ n \in Crashing
    /\ up[n]
    /\ up' = [up EXCEPT ![n] = FALSE]
    /\ \E kept \in 0..Len(unsynced[n]) : disk' = [disk EXCEPT ![n] = IF kept = 0 THEN @ ELSE unsynced[n][kept].data]
    /\ unsynced' = [unsynced EXCEPT ![n] = << >>]
    /\ requests' = [requests EXCEPT ![n] = {}]
    /\ moves' = [moves EXCEPT ![n] = NoMove]
    /\ status' = [k \in DOMAIN Ops |-> IF Ops[k].node = n /\ status[k] = "asked" THEN "failed" ELSE status[k]]
    /\ crashes' = crashes + 1
    /\ UNCHANGED <<messages, found, earlier>>

\* A node that is down starts from what its storage holds.
\* Go: recoverNode
Recover(n) ==
    /\ ~up[n]
    /\ up' = [up EXCEPT ![n] = TRUE]
    /\ UNCHANGED <<disk, unsynced, requests, moves, messages, status, found, earlier, crashes>>

-----------------------------------------------------------------------------
Init ==
    /\ up = [n \in Nodes |-> TRUE]
    /\ disk = [n \in Nodes |-> NoData]
    /\ unsynced = [n \in Nodes |-> << >>]
    /\ requests = [n \in Nodes |-> {}]
    /\ moves = [n \in Nodes |-> NoMove]
    /\ messages = {}
    /\ status = [k \in DOMAIN Ops |-> "waiting"]
    /\ found = [k \in DOMAIN Ops |-> Void]
    /\ earlier = [k \in DOMAIN Ops |-> {}]
    /\ crashes = 0

\* TLC names an edge by the outermost action whose parameters are constants: so messages are found inside the actions.
Next ==
    \/ \E k \in DOMAIN Ops : Write(k)
    \/ \E k \in DOMAIN Ops : Read(k)
    \/ HandlePut
    \/ HandleAck
    \/ HandleGet
    \/ HandleGot
    \/ \E n \in Nodes, p \in Nodes : Offer(n, p)
    \/ HandleRoot
    \/ HandlePull
    \/ HandleSums
    \/ HandlePage
    \/ HandleDone
    \/ \E k \in DOMAIN Ops : Change(k)
    \/ \E k \in DOMAIN Ops : Salvage(k)
    \/ HandleRing
    \/ HandleOutdated
    \/ \E n \in Nodes : Persist(n)
    \/ \E n \in Nodes : Crash(n)
    \/ \E n \in Nodes : Recover(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(***************************************************************************)
(* What holds of Eventual: types, invariants, that it refines MultiValue,  *)
(* and, if nodes crash only so often and all else is fair, that in the end *)
(* all owners have the same siblings and no tombstones.                    *)
(***************************************************************************)

\* For models: what a client asks.  A write follows the read whose context it has.
Op(kind, node, key, context, after, suspects) ==
    [kind |-> kind, node |-> node, key |-> key, context |-> context, after |-> after \cup ({context} \ {0}), suspects |-> suspects]

OfKind(kinds) == {k \in DOMAIN Ops : Ops[k].kind \in kinds}
Writes == OfKind({"put", "delete"})
Done == {k \in DOMAIN Ops : status[k] = "done"}
DoneReads == Done \cap OfKind({"read"})
Values(siblings) == {s.value : s \in siblings}

\* The siblings that the clients of some writes have seen and replaced.
Replaced(writes) == UNION {found[Ops[k].context].live : k \in {k \in writes \cap Writes : Ops[k].context # 0}}
\* The values that need not be there, since some client has asked to replace them.
Replaceable == Values(Replaced({k \in DOMAIN Ops : status[k] # "waiting"}))

\* The disks that have a sibling, and those that know that it was replaced.
Having(s) == {n \in Nodes : s \in disk[n].entries[Ops[s.value].key].live}
Burying(s) == {n \in Nodes \ Having(s) : s.dot \in Get(disk[n], Ops[s.value].key).seen}

\* What all disks know together.
Stored == UNION {disk[n].entries[k].live : n \in Nodes, k \in Keys}
Truth == {s \in Stored : Burying(s) = {}}
Known == UNION {Get(disk[n], k).seen : n \in Nodes, k \in Keys}

-----------------------------------------------------------------------------
\* Types

Dots == Nodes \X (1..Len(Ops))
IsEntry(e) == e.seen \subseteq Dots /\ \A s \in e.live : s.dot \in e.seen /\ s.value \in OfKind({"put"})
IsData(d) ==
    /\ d.version + 1 \in DOMAIN Rings /\ d.waiting \in BOOLEAN /\ d.count \in 0..Len(Ops)
    /\ \A k \in Keys : IsEntry(Get(d, k)) /\ d.entries[k].seen \cap d.covered = {}

TypeOK ==
    /\ up \in [Nodes -> BOOLEAN]
    /\ \A n \in Nodes :
         /\ IsData(disk[n]) /\ IsData(Data(n))
         /\ \A r \in requests[n] : IsEntry(r.entry) /\ r.asked \cup r.heard \cup r.have \subseteq Nodes
         /\ moves[n].handed \subseteq moves[n].told /\ moves[n].told \cup moves[n].sources \subseteq Nodes
    /\ \A m \in messages : {m.from, m.to} \subseteq Nodes /\ (m.body.type \in {"put", "got"} => IsEntry(m.body.entry))
    /\ status \in [DOMAIN Ops -> {"waiting", "asked", "done", "failed"}]
    /\ crashes \in 0..MaxCrashes

-----------------------------------------------------------------------------
\* Invariants

\* An acknowledged value is on W disks, and no disk takes it for replaced, until a client that has seen it replaces it.
NothingIsLost ==
    \A k \in (Done \cap OfKind({"put"})) \ Replaceable : \E s \in Truth : s.value = k /\ Cardinality(Having(s)) >= W

\* W disks know for ever that the values are gone which an acknowledged write has replaced.
NothingReturns == \A s \in Replaced(Done) : Cardinality(Burying(s)) >= W

\* With R + W > N, a read reflects every write that was acknowledged before it was asked.
ReadsSeeWrites ==
    Strict => \A k \in DoneReads :
        /\ {j \in earlier[k] \cap OfKind({"put"}) : Ops[j].key = Ops[k].key} \subseteq Values(found[k].live) \cup Replaceable
        /\ found[k].live \cap Replaced(earlier[k]) = {}

\* If also two read quorums meet, a read does not go back behind the values of an earlier one.
ReadsSeeReads ==
    Strict /\ 2 * R > N => \A k \in DoneReads : \A j \in {j \in earlier[k] \cap DoneReads : Ops[j].key = Ops[k].key} :
        /\ Values(found[j].live) \subseteq Values(found[k].live) \cup Replaceable
        /\ found[k].live \cap Replaced(Values(found[j].live)) = {}

-----------------------------------------------------------------------------
\* Refinement

LiveDots == {s.dot : s \in Truth}
Abstract == INSTANCE MultiValue WITH live <- LiveDots, gone <- Known \ LiveDots
RefinesMultiValue == Abstract!Spec

-----------------------------------------------------------------------------
(***************************************************************************)
(* Liveness.  Clients need do nothing, and nodes crash at most MaxCrashes  *)
(* times: so every run has a tail without faults.  In it messages arrive   *)
(* that are not Lost, records become durable, timers fire and nodes that   *)
(* are down recover.  A node takes no input while it waits for its disk,   *)
(* so inputs need strong fairness.                                         *)
(***************************************************************************)
Fairness ==
    /\ \A n \in Nodes : WF_vars(Persist(n)) /\ WF_vars(Recover(n))
    /\ \A l \in Links : SF_vars(Offer(l[1], l[2]))
    /\ SF_vars(HandleRoot) /\ SF_vars(HandlePull) /\ SF_vars(HandleSums) /\ SF_vars(HandlePage) /\ SF_vars(HandleDone)
    /\ SF_vars(HandleRing) /\ SF_vars(HandleOutdated)

FairSpec == Spec /\ Fairness

Latest == CHOOSE v \in {disk[n].version : n \in Nodes} : \A n \in Nodes : disk[n].version <= v

\* In the end all owners serve the latest ring, and have the siblings that no write has replaced.
Converges ==
    <>[](\A n \in Owners(Latest) :
            up[n] /\ disk[n].version = Latest /\ ~disk[n].waiting /\ UNION {disk[n].entries[k].live : k \in Keys} = Truth)

\* In the end no owner has a tombstone.
TombstonesGo == <>[](\A n \in Owners(Latest), k \in Keys : disk[n].entries[k].seen = {})

\* Other nodes drop what they have.  The network may bring them an old hint again and again.
HintsGo == \A n \in Nodes : []<>(~Holds(n, disk[n]))

-----------------------------------------------------------------------------
\* Values of the default model, Eventual.cfg, that a configuration file cannot express.
DefaultRings == <<<<1, 2, 3>>>>
DefaultOps == <<
    Op("put", 1, 1, 0, {}, {}),
    Op("read", 1, 1, 0, {}, {}),
    Op("read", 3, 1, 0, {2}, {})>>
DefaultLost == {<<"get", 1>>, <<"get", 3>>, <<"put", 3>>}
=============================================================================
