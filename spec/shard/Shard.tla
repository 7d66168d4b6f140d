-------------------------------- MODULE Shard --------------------------------
(***************************************************************************)
(* Transactions across shards, at the grain of the Go packages kv/shard    *)
(* and kv/shard/shardtest.                                                 *)
(*                                                                         *)
(* Each shard is behind a log that is taken to be reliable: it applies one *)
(* command after the other, each once, and never crashes.  Each            *)
(* transaction has a driver, which may die at any moment.  Messages        *)
(* between two nodes arrive in their order, after any time.  A shard       *)
(* carries out its errands whenever it likes: no timeout is trusted.       *)
(*                                                                         *)
(* Shards are the numbers 10, 20, ... and shard 10 has the keys 11, 12,    *)
(* ...  Transactions are the numbers 1, 2, ..., from old to young.  A      *)
(* transaction writes its own number, and 0 is a key that is not there.    *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets, Serial

CONSTANTS
    Shards,
    Program,        \* for each transaction its kind, the keys that it reads in their order, and those that it writes;
                    \* it reads the last "together" keys in one call, and has "stale" replicas of some shards
    Helpers,        \* how many errands of a shard may be under way
    MaxEpoch,       \* a driver gives up when its home has a later epoch
    MaxCrashes      \* how many drivers may die

VARIABLES
    shard,          \* the state of each shard
    driver,         \* the state of each driver
    sent,           \* sent[i][j] are the messages from j to i on their way
    crashes,        \* how many drivers have died
    returned,       \* history: the transactions whose callers have their result
    after           \* history: for each transaction that has begun, those that had returned then

vars == <<shard, driver, sent, crashes, returned, after>>

Txns == DOMAIN Program
Nodes == Txns \cup Shards
ShardOf(k) == 10 * (k \div 10)
In(s, keys) == {k \in keys : ShardOf(k) = s}
Range(f) == {f[i] : i \in DOMAIN f}
Max(a, b) == IF a > b THEN a ELSE b
Least(S) == CHOOSE a \in S : \A b \in S : a <= b
Greatest(S) == CHOOSE a \in S : \A b \in S : a >= b

RECURSIVE Sorted(_)
Sorted(S) == IF S = {} THEN << >> ELSE <<Least(S)>> \o Sorted(S \ {Least(S)})

RECURSIVE Joined(_)
Joined(all) == IF all = << >> THEN << >> ELSE Head(all) \o Joined(Tail(all))

\* A request to each of these shards, in their order.
ToEach(S, Command(_)) == LET to == Sorted(S) IN [i \in DOMAIN to |-> [to |-> to[i], command |-> Command(to[i])]]
To(s, c) == <<[to |-> s, command |-> c]>>

-----------------------------------------------------------------------------
\* A shard h.  Entry i of its log is revision i + 1: who has written which keys, and in which era.

Nothing == [reads |-> {}, writes |-> {}]
Conflict(f, g) == f.writes \cap (g.reads \cup g.writes) # {} \/ f.reads \cap g.writes # {}

Revision(h) == Len(h.log) + 1
Changed(h, keys, revision) == \E i \in DOMAIN h.log : i + 1 > revision /\ h.log[i].keys \cap keys # {}
\* The value of a key by those entries.
ValueBy(h, k, entries) == LET all == {i \in entries : k \in h.log[i].keys} IN IF all = {} THEN 0 ELSE h.log[Greatest(all)].by

Locked(h, f) == \E b \in h.branches : Conflict(b.part, f)
\* Wound-wait: t waits for branches and older claims, and passes younger ones.
Yields(h, t, f) == Locked(h, f) \/ \E u \in Txns : u < t /\ Conflict(h.claims[u], f)
Turn(h, t, f) == IF Yields(h, t, f) THEN "blocked" ELSE "done"
Admit(h, p) == IF Changed(h, p.reads, p.revision) THEN "stale" ELSE Turn(h, p.id, p)

Written(h, p, era) ==
    [h EXCEPT !.era = Max(@, era), !.claims[p.id] = Nothing,
              !.log = IF p.writes = {} THEN @ ELSE Append(@, [by |-> p.id, keys |-> p.writes, era |-> era])]

\* What the coordinator tells a branch.  A transaction that it does not know is aborted.
Decision(h, txn) ==
    LET known == {d \in h.decided : d.txn = txn}
    IN [type |-> "decision", txn |-> txn, commit |-> known # {}, era |-> Greatest({0} \cup {d.era : d \in known})]

\* Each command gives the next state of the shard, and an answer.  Its value is -1 if nothing was read.
Says(h, outcome) == [state |-> h, answer |-> [outcome |-> outcome, era |-> h.era, epoch |-> 0, revision |-> 0, value |-> -1, sends |-> << >>]]
Sends(h, requests) == [Says(h, "done") EXCEPT !.answer.sends = requests]

Look(h, c) ==
    IF Changed(h, c.reads, c.revision) THEN Says(h, "stale")
    ELSE IF Locked(h, [reads |-> c.reads \cup {c.key}, writes |-> {}]) THEN Says(h, "blocked")
    ELSE [Says(h, "done") EXCEPT !.answer.revision = Revision(h), !.answer.value = IF c.key = 0 THEN -1 ELSE ValueBy(h, c.key, DOMAIN h.log)]

Recall(h, c) ==
    IF h.era < c.era \/ \E b \in h.branches : b.era < c.era /\ c.key \in b.part.writes THEN Says(h, "blocked")
    ELSE [Says(h, "done") EXCEPT !.answer.value = ValueBy(h, c.key, {i \in DOMAIN h.log : h.log[i].era < c.era})]

Claim(h, c) ==
    LET f == [reads |-> h.claims[c.id].reads \cup c.reads, writes |-> h.claims[c.id].writes \cup c.writes]
    IN Says([h EXCEPT !.claims[c.id] = f], Turn(h, c.id, f))

Prepare(h, c) ==
    IF Admit(h, c.part) # "done" THEN Says(h, Admit(h, c.part))
    ELSE Says([h EXCEPT !.branches = @ \cup {[txn |-> c.txn, part |-> c.part, era |-> h.era]}], "done")

Commit(s, h, c) ==
    LET txn == [home |-> s, epoch |-> c.epoch, id |-> c.part.id]
        era == Max(h.era, c.era)
        outcome == IF Admit(h, c.part) # "done" \/ c.asked = {} THEN Admit(h, c.part)
                   ELSE IF c.epoch = h.epoch /\ c.yes = c.asked THEN "done" ELSE "aborted"
        next == IF outcome # "done" THEN h
                ELSE IF c.asked = {} THEN Written(h, c.part, h.era)
                ELSE [Written(h, c.part, era) EXCEPT !.decided = @ \cup {[txn |-> txn, era |-> era, shards |-> c.yes]}]
        Told(r) == Decision(next, txn)
    IN [Says(next, outcome) EXCEPT !.answer.epoch = h.epoch, !.answer.sends = ToEach(c.yes, Told)]

\* The Commit of an unknown transaction may still come.  So its epoch ends.
Inquiry(h, c) ==
    LET fenced == IF Decision(h, c.txn).commit THEN h ELSE [h EXCEPT !.epoch = Max(@, c.txn.epoch + 1)]
    IN Sends(fenced, To(c.from, Decision(h, c.txn)))

Decide(s, h, c) ==
    LET found == {b \in h.branches : b.txn = c.txn}
        freed == [h EXCEPT !.branches = @ \ found]
        next == IF found = {} THEN h ELSE Written(freed, (CHOOSE b \in found : TRUE).part, c.era)
    IN IF c.commit THEN Sends(next, To(c.txn.home, [type |-> "ack", txn |-> c.txn, from |-> s])) ELSE Says(freed, "done")

Ack(h, c) ==
    LET noted == {IF d.txn = c.txn THEN [d EXCEPT !.shards = @ \ {c.from}] ELSE d : d \in h.decided}
    IN Says([h EXCEPT !.decided = {d \in noted : d.shards # {}}], "done")

Applied(s, c) ==
    LET h == shard[s]
    IN CASE c.type = "look" -> Look(h, c)
         [] c.type = "recall" -> Recall(h, c)
         [] c.type = "advance" -> Says([h EXCEPT !.era = Max(@, c.era)], "done")
         [] c.type = "claim" -> Claim(h, c)
         [] c.type = "wait" -> Says(h, Turn(h, c.id, h.claims[c.id]))
         [] c.type = "release" -> Says([h EXCEPT !.claims[c.id] = Nothing], "done")
         [] c.type = "prepare" -> Prepare(h, c)
         [] c.type = "commit" -> Commit(s, h, c)
         [] c.type = "inquiry" -> Inquiry(h, c)
         [] c.type = "decision" -> Decide(s, h, c)
         [] c.type = "ack" -> Ack(h, c)

Errands(s) ==
    LET h == shard[s]
    IN {[to |-> b.txn.home, command |-> [type |-> "inquiry", txn |-> b.txn, from |-> s]] : b \in h.branches}
       \cup UNION {{[to |-> r, command |-> Decision(h, d.txn)] : r \in d.shards} : d \in h.decided}
       \cup {[to |-> s, command |-> [type |-> "release", id |-> t]] : t \in {u \in Txns : h.claims[u] # Nothing}}

-----------------------------------------------------------------------------
\* The driver d of transaction t.  It goes on until it has requests, or has ended.

Blank ==
    [stage |-> "idle", again |-> FALSE, era |-> 0, reached |-> 0,
     seen |-> {}, revision |-> [s \in Shards |-> 0],    \* what this attempt has read
     touched |-> Nothing, claimed |-> {},               \* what all attempts have touched, and the shards that may have a claim
     key |-> 0, more |-> << >>, values |-> << >>,       \* the reads that are under way
     epoch |-> 0, known |-> 1,                          \* the epoch of this commit, and the last one that the home has told
     requests |-> << >>, answers |-> << >>, owed |-> << >>,
     saw |-> << >>]                                     \* the values that the function has got in this run
Gone == [Blank EXCEPT !.stage = "gone"]
Unanswered == [outcome |-> "none"]

IsView(t) == Program[t].kind # "txn"
Claims(t, d) == d.again /\ ~IsView(t)
Recalls(t, d) == d.again /\ IsView(t)
ShardsOf(keys) == {ShardOf(k) : k \in keys}
Home(t) == Least(ShardsOf(Program[t].writes))
Parts(t, d) == ShardsOf(d.seen \cup Program[t].writes)
Part(t, d, s) == [id |-> t, reads |-> In(s, d.seen), revision |-> d.revision[s], writes |-> In(s, Program[t].writes)]

Asks(d, stage, requests) == [d EXCEPT !.stage = stage, !.requests = requests, !.answers = [i \in DOMAIN requests |-> Unanswered]]

Claiming(t, d, S, f) ==
    LET Of(s) == [type |-> "claim", id |-> t, reads |-> In(s, f.reads), writes |-> In(s, f.writes)]
    IN Asks([d EXCEPT !.claimed = @ \cup S], "claiming", ToEach(S, Of))

Spreading(d) ==
    LET Of(s) == [type |-> "advance", era |-> d.era]
    IN Asks([d EXCEPT !.reached = d.era], "spreading", ToEach(Shards, Of))

Relayed(d, requests) == Asks([Blank EXCEPT !.saw = d.saw], IF requests = << >> THEN "ended" ELSE "tidying", requests)

Tidying(t, d) ==
    LET Of(s) == [type |-> "release", id |-> t]
    IN Relayed(d, ToEach(d.claimed, Of) \o d.owed)

Committing(t, d, asked, yes) ==
    Asks(d, "committing", To(Home(t), [type |-> "commit", part |-> Part(t, d, Home(t)), asked |-> asked, yes |-> yes,
                                       epoch |-> IF asked = {} THEN 0 ELSE d.epoch, era |-> IF asked = {} THEN 0 ELSE d.era]))

Looks(d, s, key) == [type |-> "look", reads |-> In(s, d.seen), revision |-> d.revision[s], key |-> key]

\* The first read in each shard also validates the earlier reads there.
Fetching(t, d) ==
    LET keys == <<d.key>> \o d.more
        Of(i) == IF Recalls(t, d) THEN [type |-> "recall", key |-> keys[i], era |-> d.era]
                 ELSE Looks(IF \E j \in 1..(i - 1) : ShardOf(keys[j]) = ShardOf(keys[i]) THEN Blank ELSE d, ShardOf(keys[i]), keys[i])
    IN Asks(d, "reading", [i \in DOMAIN keys |-> [to |-> ShardOf(keys[i]), command |-> Of(i)]])

\* The read or the commit that the function has asked for.
Proceeding(t, d) ==
    LET others == Parts(t, d) \ {Home(t)}
        Of(s) == [type |-> "prepare", txn |-> [home |-> Home(t), epoch |-> d.epoch, id |-> t], part |-> Part(t, d, s)]
    IN IF d.key # 0 THEN Fetching(t, d)
       ELSE IF others = {} THEN Committing(t, d, {}, {}) ELSE Asks(d, "preparing", ToEach(others, Of))

Reading(t, d, keys) ==
    LET e == [d EXCEPT !.key = Head(keys), !.more = Tail(keys), !.touched.reads = IF IsView(t) THEN @ ELSE @ \cup Range(keys)]
        new == Range(keys) \ d.touched.reads
    IN IF Claims(t, d) /\ new # {} THEN Claiming(t, e, ShardsOf(new), [reads |-> new, writes |-> {}]) ELSE Proceeding(t, e)

Writing(t, d) ==
    LET e == [d EXCEPT !.epoch = d.known, !.touched.writes = Program[t].writes]
    IN IF Claims(t, d) /\ d.touched.writes = {} THEN Claiming(t, e, ShardsOf(Program[t].writes), e.touched) ELSE Proceeding(t, e)

\* The function has its turn.
Running(t, d) ==
    LET rest == SubSeq(Program[t].reads, Len(d.saw) + 1, Len(Program[t].reads))
    IN IF rest # << >> THEN Reading(t, d, IF Len(rest) = Program[t].together THEN rest ELSE <<Head(rest)>>)
       ELSE IF Program[t].writes = {} THEN Tidying(t, d) ELSE Writing(t, d)

Shown(t, d) == Running(t, [d EXCEPT !.saw = @ \o d.values, !.key = 0, !.more = << >>, !.values = << >>])

Retrying(t, d) ==
    LET e == [Blank EXCEPT !.again = TRUE, !.era = d.era, !.reached = d.reached, !.touched = d.touched, !.known = d.known]
    IN IF d.known > MaxEpoch THEN Gone
       ELSE IF IsView(t) THEN Spreading([e EXCEPT !.era = @ + 1])
       ELSE Claiming(t, e, ShardsOf(d.touched.reads \cup d.touched.writes), d.touched)

\* All shards have the era.  Only then earlier reads are checked, or the caller is told.  Of concurrent
\* reads, any may be an earlier one.
AfterSpreading(t, d) ==
    LET others == IF d.more = << >> THEN ShardsOf(d.seen) \ {ShardOf(d.key)} ELSE ShardsOf(d.seen)
        Of(s) == Looks(d, s, 0)
    IN IF d.epoch # 0 THEN Tidying(t, d)
       ELSE IF d.key = 0 THEN Running(t, d)
       ELSE IF others = {} THEN Shown(t, d) ELSE Asks(d, "checking", ToEach(others, Of))

Spread(t, d) == IF d.era = d.reached THEN AfterSpreading(t, d) ELSE Spreading(d)

\* Reads of one shard may find different revisions.  They are validated from the lowest one on.
Fetched(t, d) ==
    LET got == [d EXCEPT !.values = [i \in DOMAIN d.answers |-> d.answers[i].value]]
        Found(s) == {d.answers[i].revision : i \in {j \in DOMAIN d.answers : d.requests[j].to = s}}
    IN IF Recalls(t, d) THEN Shown(t, got)
       ELSE Spread(t, [got EXCEPT !.seen = @ \cup {d.key} \cup Range(d.more),
                                  !.revision = [s \in Shards |-> IF Found(s) = {} THEN d.revision[s] ELSE Least(Found(s))]])

\* All answers are there.
Heard(t, before) ==
    LET answers == before.answers
        a == answers[1]
        d == IF Recalls(t, before) THEN before ELSE [before EXCEPT !.era = Greatest({@} \cup {b.era : b \in Range(answers)})]
        asked == {r.to : r \in Range(d.requests)}
        From(s) == answers[CHOOSE i \in DOMAIN answers : d.requests[i].to = s]
        With(outcome) == {s \in asked : From(s).outcome = outcome}
        Waits(s) == [type |-> "wait", id |-> t]
        told == [d EXCEPT !.known = a.epoch]
    IN CASE d.stage \in {"claiming", "waiting"} ->
                IF With("blocked") # {} THEN Asks(d, "waiting", ToEach(With("blocked"), Waits))
                ELSE IF d.key = 0 /\ d.epoch = 0 THEN Running(t, d) ELSE Proceeding(t, d)
         [] d.stage = "reading" ->
                IF \A b \in Range(answers) : b.outcome = "done" THEN Fetched(t, d)
                ELSE IF Recalls(t, d) THEN Proceeding(t, d) ELSE Retrying(t, d)
         [] d.stage = "spreading" -> AfterSpreading(t, d)
         [] d.stage = "checking" ->
                IF With("done") # asked THEN Retrying(t, d)
                ELSE Shown(t, [d EXCEPT !.revision = [s \in Shards |-> IF s \in asked THEN From(s).revision ELSE @[s]]])
         [] d.stage = "preparing" -> IF With("done") = {} THEN Retrying(t, d) ELSE Committing(t, d, asked, With("done"))
         [] d.stage = "committing" ->
                IF a.outcome = "done" THEN Spread(t, [told EXCEPT !.owed = a.sends, !.claimed = @ \ Parts(t, d)])
                ELSE IF a.sends = << >> THEN Retrying(t, told) ELSE Asks(told, "aborting", a.sends)
         [] d.stage = "aborting" -> Retrying(t, d)
         [] d.stage = "tidying" -> Relayed(d, Joined([i \in DOMAIN answers |-> answers[i].sends]))

-----------------------------------------------------------------------------
\* The messages on their way after node i has sent requests.
RECURSIVE Sending(_, _, _)
Sending(net, i, requests) ==
    IF requests = << >> THEN net
    ELSE Sending([net EXCEPT ![requests[1].to][i] = Append(@, requests[1].command)], i, Tail(requests))

Taken(i, j) == [sent EXCEPT ![i][j] = Tail(@)]
IsAnswer(m) == "outcome" \in DOMAIN m

\* The driver of t has gone on to d.
GoesOn(t, d, net) ==
    /\ driver' = [driver EXCEPT ![t] = d]
    /\ sent' = Sending(net, t, d.requests)
    /\ returned' = IF d.stage \in {"tidying", "ended"} THEN returned \cup {t} ELSE returned

\* A transaction of the kind "snapshot" is a view whose first attempt has failed in era 0, before anything had returned.
\* Go: begin
Begin(t) ==
    /\ t \notin DOMAIN after
    /\ Program[t].kind = "snapshot" => returned = {}
    /\ after' = [u \in DOMAIN after \cup {t} |-> IF u = t THEN returned ELSE after[u]]
    /\ GoesOn(t, IF Program[t].kind = "snapshot" THEN Retrying(t, Blank) ELSE Running(t, Blank), sent)
    /\ UNCHANGED <<shard, crashes>>

\* The concurrent reads of a first attempt are tentative.  A stale replica that executes one has applied nothing.
Received(t, s) ==
    IF driver[t].stage = "reading" /\ driver[t].more # << >> /\ ~driver[t].again /\ s \in Program[t].stale
    THEN [Head(sent[t][s]) EXCEPT !.outcome = "done", !.era = 0, !.revision = 1, !.value = 0]
    ELSE Head(sent[t][s])

\* An answer of shard s arrives at the driver of t.
\* Go: handleAnswer
HandleAnswer(t, s) ==
    /\ sent[t][s] # << >>
    /\ driver[t].stage # "gone"
    /\ LET i == Least({k \in DOMAIN driver[t].answers : driver[t].requests[k].to = s /\ driver[t].answers[k].outcome = "none"})
           d == [driver[t] EXCEPT !.answers[i] = Received(t, s)]
       IN IF \E a \in Range(d.answers) : a.outcome = "none"
          THEN driver' = [driver EXCEPT ![t] = d] /\ sent' = Taken(t, s) /\ UNCHANGED returned
          ELSE GoesOn(t, Heard(t, d), Taken(t, s))
    /\ UNCHANGED <<shard, crashes, after>>

\* Shard s applies the next command of node i.
\* Go: handleCommand
HandleCommand(s, i) ==
    /\ sent[s][i] # << >>
    /\ ~IsAnswer(Head(sent[s][i]))
    /\ LET r == Applied(s, Head(sent[s][i]))
       IN /\ shard' = [shard EXCEPT ![s] = r.state]
          /\ sent' = [Taken(s, i) EXCEPT ![i][s] = Append(@, r.answer)]
    /\ UNCHANGED <<driver, crashes, returned, after>>

\* A node of shard s begins an errand.
\* Go: help
Help(s) ==
    /\ shard[s].helping < Helpers
    /\ \E e \in Errands(s) : sent' = Sending(sent, s, <<e>>)
    /\ shard' = [shard EXCEPT ![s].helping = @ + 1]
    /\ UNCHANGED <<driver, crashes, returned, after>>

\* It has an answer of shard r, and carries on what that sends.
\* Go: relay
Relay(s, r) ==
    /\ sent[s][r] # << >>
    /\ IsAnswer(Head(sent[s][r]))
    /\ LET sends == Head(sent[s][r]).sends
       IN /\ sent' = Sending(Taken(s, r), s, sends)
          /\ shard' = [shard EXCEPT ![s].helping = @ - 1 + Len(sends)]
    /\ UNCHANGED <<driver, crashes, returned, after>>

\* A driver dies, for ever.  What it has sent still arrives.
Crash(t) ==
    /\ crashes < MaxCrashes
    /\ driver[t].requests # << >>
    /\ driver' = [driver EXCEPT ![t] = Gone]
    /\ crashes' = crashes + 1
    /\ UNCHANGED <<shard, sent, returned, after>>

-----------------------------------------------------------------------------
Init ==
    /\ shard = [s \in Shards |-> [log |-> << >>, era |-> 0, claims |-> [t \in Txns |-> Nothing], branches |-> {},
                                  epoch |-> 1, decided |-> {}, helping |-> 0]]
    /\ driver = [t \in Txns |-> Blank]
    /\ sent = [i \in Nodes |-> [j \in Nodes |-> << >>]]
    /\ crashes = 0
    /\ returned = {}
    /\ after = << >>

Next ==
    \/ \E t \in Txns : Begin(t)
    \/ \E t \in Txns, s \in Shards : HandleAnswer(t, s)
    \/ \E s \in Shards, i \in Nodes : HandleCommand(s, i)
    \/ \E s \in Shards : Help(s)
    \/ \E s \in Shards, r \in Shards : Relay(s, r)
    \/ \E t \in Txns : Crash(t)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* What holds of Shard.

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

-----------------------------------------------------------------------------
\* Values of the default model, Shard.cfg, that a configuration file cannot express.
DefaultProgram == <<Txn(<<11, 21>>, {11, 21}), Txn(<<21, 11>>, {11, 21})>>
=============================================================================
