------------------------------ MODULE Recovery -------------------------------
(***************************************************************************)
(* Primary-backup, chain replication and replay on a standby, on the view  *)
(* change of Viewstamped Replication, at the grain of the Go package       *)
(* recovery/vr: one action for each rule of the code, of the same name.    *)
(*                                                                         *)
(* There is no failure detector: a view may begin and a primary may resign *)
(* at any moment.  The network may lose, duplicate and reorder: messages   *)
(* is the set of all that were ever sent.                                  *)
(***************************************************************************)
EXTENDS RecoveryNode

Arrives(m, type) ==
    /\ m.type = type
    /\ IsUp(m.to)
    /\ \E v \in Bounds.views : v.view = m.view /\ {m.from, m.to} \subseteq v.among

-----------------------------------------------------------------------------
\* Go: propose
Propose(i, c) ==
    /\ i \in Bounds.writers /\ node[i].status = "primary"
    /\ client[c] = << >> /\ \A d \in 1..(c - 1) : client[d] # << >>
    /\ Settle([At(i) EXCEPT !.queued = Append(@, c), !.requests = Append(@, c)], [client EXCEPT ![c] = <<{}>>], reads)
    /\ UNCHANGED disk

\* Go: flush
Flush(i) == IsUp(i) /\ \E n \in {AnswerReads(At(i))} :
    /\ n.told # {} \/ n.queued # << >>
    /\ Becomes(IF n.queued = << >> THEN n ELSE Pass(Write([n EXCEPT !.queued = << >>], Logged(Op(n), n.queued, n.commit)), Op(n)))

\* Go: handlePrepare
HandlePrepare == \E m \in messages :
    /\ Arrives(m, "Prepare") /\ m.view >= node[m.to].view
    /\ \E n \in {Enter(At(m.to), m.view)} :
       \E following \in {[n EXCEPT !.status = "backup", !.source = m.from, !.start = m.start, !.chain = m.chain,
                                   !.known = Max(@, m.after + Len(m.entries))]} :
       \E taken \in {Take(following, m.after, m.entries, m.commit)} :
       \E told \in {IF ~Chained \/ (m.commit < taken.commit /\ m.entries = << >>) THEN Acknowledge(taken) ELSE taken} :
            Becomes(IF Wants(n) THEN told ELSE Fetch(told))

\* Go: handlePrepareOK
HandlePrepareOK == \E m \in messages : Arrives(m, "PrepareOK") /\ \E n \in {At(m.to)} :
    /\ m.view = n.view /\ Feeds(n, m.from)
    /\ Becomes(IF Chained THEN Learn(n, m.op) ELSE [n EXCEPT !.acks[m.from] = Max(@, m.op)])

\* Go: persist
Persist(i) ==
    /\ unsynced[i] # << >>
    /\ disk' = [disk EXCEPT ![i] = Fold(@, Head(unsynced[i]).records)]
    /\ Settle(Send([At(i) EXCEPT !.durable = Head(node[i].writing), !.writing = Tail(@)], Head(unsynced[i]).sends), client, reads)

\* Go: heartbeat
Heartbeat(i) ==
    /\ i \in Bounds.repeating /\ IsUp(i)
    /\ \E n \in {IF node[i].status = "collecting" THEN Call(At(i)) ELSE Pass(At(i), Op(node[i]))} :
       \E offered \in {IF n.status = "primary" /\ Strategy = "replay" /\ Base(n) > 0
                       THEN Send(n, To(n, Others(n), [type |-> "Offer", index |-> Base(n)])) ELSE n} :
            Becomes(IF n.reads = << >> THEN offered ELSE Query(offered, n.reads[Len(n.reads)]))

-----------------------------------------------------------------------------
\* Go: changeView
ChangeView(v) ==
    LET i == Primary(v.view) IN
    /\ IsUp(i) /\ node[i].view < v.view
    /\ \E n \in {Call([Enter(At(i), v.view) EXCEPT !.status = "collecting", !.chain = v.chain, !.source = i])} :
            Becomes(Collect(n, i, Stamp(n)))

\* Go: resign
Resign(i) == i \in Bounds.resigning /\ Leads(node[i]) /\ Becomes(Leave(At(i)))

\* Go: handleStartViewChange
HandleStartViewChange == \E m \in messages : Arrives(m, "StartViewChange") /\ \E n \in {Enter(At(m.to), m.view)} :
    /\ m.view = n.view /\ n.status = "idle" /\ ~IsNormal(n)
    /\ Becomes(SendAfterWrites(n, To(n, {m.from}, [type |-> "DoViewChange", stamp |-> Stamp(n)])))

\* Go: handleDoViewChange
HandleDoViewChange == \E m \in messages : Arrives(m, "DoViewChange") /\ \E n \in {At(m.to)} :
    /\ m.view = n.view /\ n.status = "collecting"
    /\ Becomes(Collect(n, m.from, m.stamp))

\* Go: endFence
EndFence(i) == node[i].status = "fencing" /\ \E n \in {At(i)} : Becomes(IF clock[i] < n.fence THEN n ELSE StartView(n))

-----------------------------------------------------------------------------
\* Go: retry
Retry(i) == i \in Bounds.repeating /\ IsUp(i) /\ Wants(node[i]) /\ Becomes(Fetch(At(i)))

\* Go: handleGetState
HandleGetState == \E m \in messages : Arrives(m, "GetState") /\ \E n \in {At(m.to)} :
    LET offset == NextByte(m.incoming, n.snapshot)
        chunk == [type |-> "Chunk", snapshot |-> n.snapshot, offset |-> offset, length |-> Min(Bounds.batch, n.snapshot.size - offset)]
        state == [type |-> "NewState", after |-> m.after, entries |-> Batch(n, m.after), commit |-> n.commit]
    IN
    /\ m.view = n.view /\ m.after < Op(n)
    /\ Feeds(n, m.from) \/ (n.status = "idle" /\ m.from = Primary(m.view))
    /\ Becomes(Ship(n, To(n, {m.from}, IF m.after < Base(n) THEN chunk ELSE state)))

\* Go: handleNewState
HandleNewState == \E m \in messages : Arrives(m, "NewState") /\ \E n \in {At(m.to)} :
    /\ Awaits(n, m) /\ m.after <= Have(n) /\ Have(n) < m.after + Len(m.entries)
    /\ \E taken \in {Take(n, m.after, m.entries, m.commit)} : Becomes(Proceed(taken))

\* Go: handleChunk
HandleChunk == \E m \in messages : Arrives(m, "Chunk") /\ \E n \in {At(m.to)} :
    /\ Awaits(n, m) /\ m.snapshot.index > Base(n) /\ m.offset = NextByte(n.incoming, m.snapshot)
    /\ \E taken \in {IF m.offset + m.length < m.snapshot.size THEN Write(n, Received(m.snapshot, m.offset + m.length))
                     ELSE Take(Write([n EXCEPT !.staged = << >>], Checkpoint(m.snapshot)), 0, << >>, 0)} :
            Becomes(Proceed(taken))

\* Go: handleOffer
HandleOffer == \E m \in messages : Arrives(m, "Offer") /\ \E n \in {At(m.to)} :
    /\ m.view = n.view /\ n.status = "backup" /\ ~Wants(n) /\ m.index > Base(n)
    /\ Becomes(Fetch([n EXCEPT !.offered = m.index]))

\* Go: takeSnapshot
TakeSnapshot(i) ==
    /\ i \in Bounds.snapshotting /\ IsUp(i) /\ node[i].applied > Base(node[i])
    /\ Becomes(Write(At(i), Checkpoint(Snapshot(node[i].applied, i))))

-----------------------------------------------------------------------------
\* Go: read
Read(i, r) ==
    /\ i \in Bounds.readers /\ Serves(node[i])
    /\ ~reads[r].asked /\ \A q \in 1..(r - 1) : reads[q].asked
    /\ \E n \in {At(i)} :
        LET leased == clock[i] < n.lease
            read == [id |-> ReadID(r), current |-> Current(n), index |-> IF Current(n) THEN n.commit ELSE 0,
                     confirmed |-> IF leased THEN Servers ELSE {i}, lease |-> IF Chained /\ ~leased THEN clock[i] + Lease ELSE 0]
        IN Settle(Query([n EXCEPT !.reads = Append(@, read)], read), client, [reads EXCEPT ![r].asked = TRUE, ![r].from = Len(committed)])
    /\ UNCHANGED disk

\* Go: handleQuery
HandleQuery == \E m \in messages : Arrives(m, "Query") /\ \E n \in {At(m.to)} :
    /\ m.view = n.view
    /\ Becomes(Send(n, To(n, {m.from}, [type |-> "Confirm", id |-> m.id, current |-> Current(n), commit |-> IF Current(n) THEN n.commit ELSE 0])))

\* Go: handleConfirm
HandleConfirm == \E m \in messages : Arrives(m, "Confirm") /\ \E n \in {At(m.to)} : \E last \in DOMAIN n.reads :
    LET confirm(r) == [r EXCEPT !.confirmed = @ \cup {m.from}, !.current = @ \/ m.current, !.index = IF r.current THEN @ ELSE m.commit]
        all == [k \in DOMAIN n.reads |-> IF k <= last THEN confirm(n.reads[k]) ELSE n.reads[k]]
    IN
    /\ m.view = n.view /\ n.reads[last].id = m.id
    /\ Becomes(Learn([n EXCEPT !.reads = all, !.lease = IF IsMajority(all[last].confirmed) THEN Max(@, all[last].lease) ELSE @], m.commit))

-----------------------------------------------------------------------------
Tick(i) ==
    /\ clock[i] < Bounds.until /\ \A j \in Servers : clock[i] + 1 - clock[j] <= Apart
    /\ clock' = [clock EXCEPT ![i] = @ + 1]
    /\ UNCHANGED <<node, disk, unsynced, messages, committed, client, reads, crashes>>

\* Any number of the records in flight, oldest first, have reached the storage.
Crash(i) ==
    LET records == Records(unsynced[i]) IN
    /\ i \in Bounds.crashing /\ crashes < Bounds.crashes /\ IsUp(i)
    /\ \E kept \in 0..Len(records) : disk' = [disk EXCEPT ![i] = Fold(@, SubSeq(records, 1, kept))]
    /\ node' = [node EXCEPT ![i] = Down]
    /\ unsynced' = [unsynced EXCEPT ![i] = << >>]
    /\ crashes' = crashes + 1
    /\ UNCHANGED <<clock, messages, committed, client, reads>>

\* Go: Recover
Recover(i) ==
    /\ ~IsUp(i)
    /\ node' = [node EXCEPT ![i] = Recovered(disk[i])]
    /\ UNCHANGED <<disk, unsynced, clock, messages, committed, client, reads, crashes>>

Init ==
    /\ node = [i \in Servers |-> Recovered(Bounds.disks[i])]
    /\ disk = Bounds.disks
    /\ unsynced = [i \in Servers |-> << >>]
    /\ clock = [i \in Servers |-> 0]
    /\ messages = {}
    /\ committed = Bounds.committed
    /\ client = [c \in Commands |-> << >>]
    /\ reads = [r \in Reads |-> [asked |-> FALSE, from |-> 0, answers |-> {}, failed |-> FALSE]]
    /\ crashes = 0

Next ==
    \/ \E i \in Servers, c \in Commands : Propose(i, c)
    \/ \E i \in Servers : Flush(i)
    \/ HandlePrepare
    \/ HandlePrepareOK
    \/ \E i \in Servers : Persist(i)
    \/ \E i \in Servers : Heartbeat(i)
    \/ \E v \in Bounds.views : ChangeView(v)
    \/ \E i \in Servers : Resign(i)
    \/ HandleStartViewChange
    \/ HandleDoViewChange
    \/ \E i \in Servers : EndFence(i)
    \/ \E i \in Servers : Retry(i)
    \/ HandleGetState
    \/ HandleNewState
    \/ HandleChunk
    \/ HandleOffer
    \/ \E i \in Servers : TakeSnapshot(i)
    \/ \E i \in Servers, r \in Reads : Read(i, r)
    \/ HandleQuery
    \/ HandleConfirm
    \/ \E i \in Servers : Tick(i)
    \/ \E i \in Servers : Crash(i)
    \/ \E i \in Servers : Recover(i)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* What holds of Recovery.

Up == {i \in Servers : IsUp(i)}

\* A node or a disk has the committed entries up to an index, in its log or its snapshot.
Has(s, k) == k <= Op(s) /\ Between(s, Base(s), k) = SubSeq(committed, Base(s) + 1, k)

\* A node's memory is what its records add up to, except that it may know of more commits.
MemoryIsDisk ==
    \A i \in Up : \E d \in {Fold(disk[i], Records(unsynced[i]))} :
        d.commit <= node[i].commit /\ \A f \in DOMAIN d \ {"commit"} : d[f] = node[i][f]

\* No two nodes take different entries for committed.
Agreement == \A i \in Up : node[i].commit <= Len(committed) /\ Has(node[i], node[i].commit)

\* Each disk that is the best of some majority has all that is committed.
CommittedSurvives ==
    \A i \in Servers : IsMajority({j \in Servers : ~IsAfter(Stamp(disk[j]), Stamp(disk[i]))}) => Has(disk[i], Len(committed))

\* What a node has told others of its view holds after a crash.
ViewIsDurable ==
    \A m \in messages :
        /\ m.type \in {"StartViewChange", "DoViewChange"} => disk[m.from].view >= m.view
        /\ (m.type = "PrepareOK" /\ ~Chained) => ~IsAfter([normal |-> m.view, op |-> m.op], Stamp(disk[m.from]))

\* A node that would answer a read without asking anybody has all that is committed, even if it was dropped from the chain.
LocalReadsAreFresh == \A i \in Up : (clock[i] < node[i].lease /\ Current(At(i))) => node[i].commit = Len(committed)

\* To its users it is a replicated log: answers are true, and reads are fresh.
Told(c, fate) == Cardinality({a \in DOMAIN client[c] : fate \in client[c][a]})
Meaning(log) == [k \in DOMAIN log |-> IF log[k] \in Commands THEN log[k] ELSE 0]
Log == INSTANCE ReplicatedLog WITH
    InitLog <- Meaning(Bounds.committed),
    log <- Meaning(committed),
    proposed <- [c \in Commands |-> Len(client[c])],
    refused <- [c \in Commands |-> Told(c, "notApplied")],
    applied <- [c \in Commands |-> Told(c, "applied")],
    read <- [r \in Reads |-> [asked |-> reads[r].asked, from |-> reads[r].from, answers |-> reads[r].answers]]
RefinesReplicatedLog == Log!Spec

-----------------------------------------------------------------------------
\* Values of the default model, Recovery.cfg, that a configuration file cannot express.
DefaultBounds == [Nothing EXCEPT
    !.views = {View(1, << >>, {1, 3}), View(2, << >>, {2, 3})},
    !.commands = 1,
    !.writers = {1, 2},
    !.reads = 1,
    !.readers = {1}]
=============================================================================
