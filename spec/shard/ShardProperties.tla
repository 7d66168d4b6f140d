--------------------------- MODULE ShardProperties ---------------------------
EXTENDS Shard, Serial

Txn(reads, writes) == [kind |-> "txn", reads |-> reads, writes |-> writes, together |-> 0, stale |-> {}]
View(reads) == [kind |-> "view", reads |-> reads, writes |-> {}, together |-> 0, stale |-> {}]
Snapshot(reads) == [kind |-> "snapshot", reads |-> reads, writes |-> {}, together |-> 0, stale |-> {}]
Together(n, program) == [program EXCEPT !.together = n]
Stale(shards, program) == [program EXCEPT !.stale = shards]

Keys == UNION {Range(Program[t].reads) \cup Program[t].writes : t \in Txns}
Committed(t) == \E s \in Shards : \E e \in Range(shard[s].log) : e.by = t

\* Who has written a key, with the branch that has yet to hear of its commit.
Writers(k) ==
    LET h == shard[ShardOf(k)]
        Has(e) == k \in e.keys
        entries == SelectSeq(h.log, Has)
        late == {b \in h.branches : k \in b.part.writes /\ Decision(shard[b.txn.home], b.txn).commit}
    IN [i \in DOMAIN entries |-> entries[i].by] \o Sorted({b.txn.id : b \in late})

\* A transaction writes all its keys once, or none.  It returns only if it has written them.
Atomic ==
    \A t \in Txns : \A k \in Program[t].writes :
        LET writers == Writers(k)
        IN Cardinality({i \in DOMAIN writers : writers[i] = t}) = IF Committed(t) \/ t \in returned THEN 1 ELSE 0

\* An attempt that has not committed counts as a transaction that only reads: no function sees a mix of states.
StrictlySerializable ==
    Explains({[id |-> t, after |-> after[t], writes |-> IF Committed(t) THEN Program[t].writes ELSE {},
               reads |-> {<<Program[t].reads[i], driver[t].saw[i]>> : i \in DOMAIN driver[t].saw}] : t \in DOMAIN after},
             [k \in Keys |-> Writers(k)])

\* Once the oldest transaction has its turn, nothing makes its attempt fail, unless errands take it for dead.
OldestWins ==
    (Helpers = 0 /\ Claims(1, driver[1]) /\ driver[1].stage \notin {"claiming", "waiting"})
        => \A s \in Shards : \A a \in Range(sent[1][s]) : a.outcome = "done"

-----------------------------------------------------------------------------
\* The requests of each driver are answered, and the errands of each shard carried out.  This is weak fairness, spelled
\* out: TLC takes minutes to find out whether HandleAnswer is enabled.
Traffic(t) == [s \in Shards |-> <<sent[s][t], sent[t][s]>>]
Rests(t) == \A s \in Shards : sent[s][t] = << >> /\ (sent[t][s] = << >> \/ driver[t].stage = "gone")

FairSpec ==
    /\ Spec
    /\ \A t \in Txns : []<>Rests(t) \/ []<><<Traffic(t)' # Traffic(t)>>_vars
    /\ \A s \in Shards : WF_vars(Help(s) \/ \E r \in Shards : HandleCommand(r, s) \/ Relay(s, r))

\* There is no deadlock, and nobody is tried again for ever.
AllEnd == <>[](\A t \in Txns : driver[t].requests = << >>)

\* No lock, claim or decision stays, whichever driver has died.
NothingIsLeft == <>[](\A s \in Shards : Errands(s) = {})
=============================================================================
