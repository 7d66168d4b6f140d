-------------------------------- MODULE Eras --------------------------------
(***************************************************************************)
(* How calls cancel snapshots, and how views confirm them                  *)
(* (kv/shard/client/era.go). A commit is one step here: Shard.tla has its  *)
(* locks and votes. No action is fair, so any shard may be unavailable,    *)
(* and any caller may time out or crash.                                   *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS Shards, Writers, Views, SeriesLength, FirstEra

VARIABLES
    era,        \* of each shard
    upgraded,   \* all nodes confirm snapshots
    settled,    \* the values that Store.settled may have in some process
    confirmed,  \* the same for Store.confirmed
    txn

vars == <<era, upgraded, settled, confirmed, txn>>

Txns == Writers \cup Views
Max(S) == CHOOSE x \in S : \A y \in S : y <= x
SeriesStart(e) == e - (e % SeriesLength)
Everywhere(e) == \A s \in Shards : era[s] >= e
Raise(s, e) == era[s] < e /\ era' = [era EXCEPT ![s] = e]
In(stage) == {t \in Txns : txn[t].stage = stage}

\* The field shards has those that a writer has written, or that a view has yet
\* to check. The history field after has the transactions that must precede it.
Txn(stage, e, shards, after) == [stage |-> stage, era |-> e, shards |-> shards, after |-> after]
Enter(t, stage) == txn' = [txn EXCEPT ![t].stage = stage]

Init ==
    /\ era = [s \in Shards |-> FirstEra]
    /\ upgraded = (FirstEra >= SeriesLength)
    /\ settled = {FirstEra}
    /\ confirmed = {}
    /\ txn = [t \in Txns |-> Txn("new", 0, {}, {})]

\* A transaction begins with its first step at a shard. To begin earlier would
\* only allow more serial orders. Writers in one shard always conflict.
Commit(w, shards, known) ==
    LET e == Max({known} \cup {era[s] : s \in shards})
        conflicts == {v \in Writers : txn[v].shards \cap shards # {}}
    IN  /\ w \in In("new")
        /\ txn' = [txn EXCEPT ![w] = Txn("spreading", e, shards, In("returned") \cup conflicts)]
        /\ era' = [s \in Shards |-> IF s \in shards THEN e ELSE era[s]]
        /\ UNCHANGED <<upgraded, settled, confirmed>>

\* The first attempt of a view has failed at shard s.
Retry(v, s, known) ==
    /\ v \in In("new")
    /\ txn' = [txn EXCEPT ![v] = Txn("spreading", Max({known, era[s]}) + 1, Shards, In("returned"))]
    /\ UNCHANGED <<era, upgraded, settled, confirmed>>

\* The command may arrive after its sender has given up.
Advance(t, s) ==
    /\ Raise(s, txn[t].era)
    /\ UNCHANGED <<upgraded, settled, confirmed, txn>>

NextSeries(w) == SeriesStart(txn[w].era) + SeriesLength
MayCancel(w) == txn[w].era >= SeriesLength /\ txn[w].era # SeriesStart(txn[w].era)

Cancel(w, s) ==
    /\ MayCancel(w)
    /\ Raise(s, NextSeries(w))
    /\ UNCHANGED <<upgraded, settled, confirmed, txn>>

\* Eras only grow, so what a response has shown still holds.
Settle(w) ==
    /\ w \in In("spreading")
    /\ \/ txn[w].era <= Max(settled)
       \/ txn[w].era = SeriesStart(txn[w].era)
       \/ Everywhere(txn[w].era)
       \/ MayCancel(w) /\ \E s \in Shards : era[s] >= NextSeries(w)
    /\ Enter(w, "returned")
    /\ settled' = settled \cup {txn[w].era}
    /\ UNCHANGED <<era, upgraded, confirmed>>

BeginSnapshot(v) ==
    /\ v \in In("spreading")
    /\ Everywhere(txn[v].era)
    /\ Enter(v, "confirming")
    /\ settled' = settled \cup {txn[v].era}
    /\ UNCHANGED <<era, upgraded, confirmed>>

\* A view that finds a cancellation gets no further. It runs again as another view.
CheckSeries(v, s) ==
    /\ v \in In("confirming")
    /\ s \in txn[v].shards
    /\ SeriesStart(era[s]) < txn[v].era
    /\ txn' = [txn EXCEPT ![v].shards = @ \ {s}]
    /\ UNCHANGED <<era, upgraded, settled, confirmed>>

Confirm(v) ==
    /\ v \in In("confirming")
    /\ txn[v].shards = {}
    /\ Enter(v, "returned")
    /\ confirmed' = confirmed \cup {txn[v].era}
    /\ UNCHANGED <<era, upgraded, settled>>

\* The process has confirmed a snapshot that covers this one, or is an old node.
SkipConfirmation(v) ==
    /\ v \in In("confirming")
    /\ txn[v].shards = Shards
    /\ \/ \E last \in confirmed : SeriesStart(last) < txn[v].era /\ txn[v].era <= last
       \/ ~upgraded
    /\ Enter(v, "returned")
    /\ UNCHANGED <<era, upgraded, settled, confirmed>>

ReadEras(s) ==
    /\ SeriesStart(era[s]) \notin settled
    /\ settled' = settled \cup {SeriesStart(era[s])}
    /\ UNCHANGED <<era, upgraded, confirmed, txn>>

LeaveSeriesZero(s) ==
    /\ Raise(s, SeriesLength)
    /\ upgraded' = TRUE
    /\ UNCHANGED <<settled, confirmed, txn>>

Next ==
    \/ \E w \in Writers :
        \/ \E shards \in (SUBSET Shards) \ {{}}, known \in settled : Commit(w, shards, known)
        \/ \E s \in Shards : Cancel(w, s)
        \/ Settle(w)
    \/ \E v \in Views :
        \/ \E s \in Shards, known \in settled : Retry(v, s, known)
        \/ \E s \in Shards : CheckSeries(v, s)
        \/ BeginSnapshot(v) \/ Confirm(v) \/ SkipConfirmation(v)
    \/ \E s \in Shards :
        \/ \E t \in Txns : Advance(t, s)
        \/ ReadEras(s) \/ LeaveSeriesZero(s)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------

\* A view reads exactly the writes of earlier eras, in all shards.
Precedes(a, b) ==
    \/ a \in txn[b].after
    \/ a \in Writers /\ b \in Views /\ txn[a].era < txn[b].era
    \/ a \in Views /\ b \in Writers /\ txn[a].era <= txn[b].era

\* Precedes has no cycle among the commits and the views that have returned.
StrictlySerializable ==
    \A S \in (SUBSET ((Writers \ In("new")) \cup In("returned"))) \ {{}} :
        \E first \in S : \A t \in S : ~Precedes(t, first)

=============================================================================
