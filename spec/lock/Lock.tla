-------------------------------- MODULE Lock --------------------------------
(***************************************************************************)
(* A lock service with leases and clocks.  Read LockRules.tla first.  This *)
(* module has one action for each handler in the Go packages lock and      *)
(* lock/locktest, with the same name.                                      *)
(*                                                                         *)
(* Each client has a session at the service, and each of its commands      *)
(* renews that session.  When a session expires, its lock is released.     *)
(* The client's lease is the time for which it relies on its session.  The *)
(* lease must end first, although two clocks may differ by up to Apart.    *)
(*                                                                         *)
(* The service is a table that applies one command after the other; its    *)
(* replicated log is left out.  The table has no clock, and counts ticks.  *)
(* The next tick begins when a client reports that it has seen the current *)
(* one for Length units of its own clock.                                  *)
(*                                                                         *)
(* Messages between two nodes arrive in order, after any delay, which also *)
(* models a partitioned or paused client.  Every node has a client.  Node  *)
(* 1 also has the service, and the one resource with its guard.            *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANTS
    Clients,        \* numbers from 1 on
    Gets,           \* how often each client may ask for the lock
    Using,          \* the clients that may write, once
    Unlocking,      \* the clients that may give the lock back
    TTL,            \* how many ticks a session lives after the one in which it was renewed
    Length,         \* how long a tick takes, on the clock of whoever measures it
    Span,           \* how long a lease lasts: TTL * Length, less an allowance for Apart
    Apart,          \* how much two clocks may differ
    Until,          \* the last reading of a clock
    MaxCrashes      \* how often clients other than the first may crash

VARIABLES
    clock,          \* what the clock of each client reads
    table,          \* the state of the service
    highest,        \* the highest token that the guard has seen
    client,         \* the state of each client
    sent,           \* sent[i][j] are the messages in flight from j to i
    crashes         \* how many crashes there were

vars == <<clock, table, highest, client, sent, crashes>>

Max(a, b) == IF a > b THEN a ELSE b

-----------------------------------------------------------------------------
\* The table.  tick is its time, and last is the latest token.  renewed[i] is the tick in which the session of client i was last
\* renewed, or 0 once it has expired.  queue has the holder first, with its token, and then the waiting clients.

\* The lock is given to the first in the queue.
Settled(t) ==
    IF t.queue = << >> \/ t.queue[1].token # 0 THEN t
    ELSE [t EXCEPT !.last = @ + 1, !.queue[1].token = t.last + 1]

Without(t, gone) ==
    LET Stays(r) == r.client \notin gone
    IN Settled([t EXCEPT !.queue = SelectSeq(@, Stays)])

\* The next tick begins if the one that was seen is the current one.  Sessions expire that were renewed too long ago.
Passed(t, seen) ==
    IF seen # t.tick THEN t
    ELSE LET tick == t.tick + 1
             over == {i \in Clients : t.renewed[i] # 0 /\ tick - t.renewed[i] > TTL}
         IN Without([t EXCEPT !.tick = tick, !.renewed = [i \in Clients |-> IF i \in over THEN 0 ELSE @[i]]], over)

Queued(t, i) == \E k \in DOMAIN t.queue : t.queue[k].client = i

\* The table after command m of client i.  The command may end a tick, and it renews the session unless that has expired.
Applied(i, m) ==
    LET passed == Passed(table, m.seen)
        t == [passed EXCEPT !.renewed[i] = passed.tick]
    IN CASE passed.renewed[i] = 0 -> passed
         [] m.type = "release" -> Without(t, {i})
         [] m.type = "get" /\ Queued(t, i) -> t
         [] OTHER -> Settled([t EXCEPT !.queue = Append(@, [client |-> i, token |-> 0])])

\* The response to command m, which has led to table t.  It repeats m.at, the time at which the client sent m.
Told(i, m, t) ==
    LET holds == t.queue # << >> /\ t.queue[1].client = i
        outcome == CASE t.renewed[i] = 0 -> "gone"
                     [] m.type = "release" -> IF Queued(Passed(table, m.seen), i) THEN "done" ELSE "absent"
                     [] OTHER -> IF holds THEN "granted" ELSE "waiting"
    IN [type |-> "told", at |-> m.at, outcome |-> outcome, tick |-> t.tick, token |-> IF outcome = "granted" THEN t.queue[1].token ELSE 0]

-----------------------------------------------------------------------------
\* Clients.  until is the end of a client's lease.  tick is the latest tick that it has seen, and since is when it first saw that
\* tick.  busy means that it waits for a response, and over that it has unlocked or lost its session.
\* All clients but the first have seen tick 1 from the beginning.

Fresh(i) ==
    [up |-> TRUE, until |-> 0, tick |-> IF i = 1 THEN 0 ELSE 1, since |-> 0, token |-> 0, gets |-> Gets[i],
     busy |-> FALSE, wrote |-> FALSE, over |-> FALSE]
Down == [up |-> FALSE]

Up(i) == client[i].up
\* Client i believes that it holds the lock.
Holds(i) == Up(i) /\ client[i].token # 0 /\ clock[i] < client[i].until

\* The tick that client i has seen for long enough to be over, or 0.
Seen(i) == IF clock[i] - client[i].since >= Length THEN client[i].tick ELSE 0

\* The messages in flight after node i has sent m to node 1.
Sending(i, m) == [sent EXCEPT ![1][i] = Append(@, m)]

\* Client i asks for the lock.  Asking again renews its session.
\* Go: get
Get(i) ==
    /\ Up(i)
    /\ ~client[i].busy /\ ~client[i].over /\ client[i].gets > 0
    /\ client' = [client EXCEPT ![i].gets = @ - 1, ![i].busy = TRUE]
    /\ sent' = Sending(i, [type |-> "get", at |-> clock[i], seen |-> Seen(i)])
    /\ UNCHANGED <<clock, table, highest, crashes>>

\* Client i checks its lease, and sends a write with its token.
\* Go: use
Use(i) ==
    /\ i \in Using
    /\ Holds(i)
    /\ ~client[i].wrote
    /\ client' = [client EXCEPT ![i].wrote = TRUE]
    /\ sent' = Sending(i, [type |-> "write", token |-> client[i].token])
    /\ UNCHANGED <<clock, table, highest, crashes>>

\* Client i stops relying on the lock, and then releases it.
\* Go: unlock
Unlock(i) ==
    /\ i \in Unlocking
    /\ Holds(i)
    /\ ~client[i].busy
    /\ client' = [client EXCEPT ![i].token = 0, ![i].over = TRUE, ![i].busy = TRUE]
    /\ sent' = Sending(i, [type |-> "release", at |-> clock[i], seen |-> Seen(i)])
    /\ UNCHANGED <<clock, table, highest, crashes>>

\* Client i receives a response.  It counts its lease from when it sent the command, since the table cannot have renewed the
\* session before that.  The response itself may be of any age.
\* Go: handleTold
HandleTold(i) ==
    /\ Up(i)
    /\ sent[i][1] # << >>
    /\ LET m == Head(sent[i][1])
           leaseEnd == m.at + Span
           n == [client[i] EXCEPT !.busy = FALSE, !.tick = Max(@, m.tick), !.since = IF m.tick > client[i].tick THEN clock[i] ELSE @]
       IN /\ m.type = "told"
          /\ client' = [client EXCEPT ![i] =
                CASE m.outcome = "gone" -> [n EXCEPT !.token = 0, !.over = TRUE]
                  [] m.outcome = "granted" -> [n EXCEPT !.until = Max(@, leaseEnd), !.token = m.token]
                  [] OTHER -> [n EXCEPT !.until = Max(@, leaseEnd)]]
    /\ sent' = [sent EXCEPT ![i][1] = Tail(@)]
    /\ UNCHANGED <<clock, table, highest, crashes>>

-----------------------------------------------------------------------------
\* The service.

\* The log applies the next command of client i.
\* Go: handleAsk
HandleAsk(i) ==
    /\ sent[1][i] # << >>
    /\ LET m == Head(sent[1][i])
           taken == [sent EXCEPT ![1][i] = Tail(@)]
       IN /\ m.type \in {"get", "release"}
          /\ table' = Applied(i, m)
          /\ sent' = [taken EXCEPT ![i][1] = Append(@, Told(i, m, table'))]
    /\ UNCHANGED <<clock, highest, client, crashes>>

\* A write of client i arrives.  The guard refuses it if it has seen a higher token.
\* Go: handleWrite
HandleWrite(i) ==
    /\ sent[1][i] # << >>
    /\ LET m == Head(sent[1][i])
       IN /\ m.type = "write"
          /\ highest' = Max(highest, m.token)
    /\ sent' = [sent EXCEPT ![1][i] = Tail(@)]
    /\ UNCHANGED <<clock, table, client, crashes>>

-----------------------------------------------------------------------------
\* The environment.

\* The clock of client i advances by one unit.  (This is not a tick of the table: see Passed.)
Tick(i) ==
    /\ clock[i] < Until
    /\ \A j \in Clients : clock[i] + 1 - clock[j] <= Apart
    /\ clock' = [clock EXCEPT ![i] = @ + 1]
    /\ UNCHANGED <<table, highest, client, sent, crashes>>

Crash(i) ==
    /\ i # 1
    /\ Up(i)
    /\ crashes < MaxCrashes
    /\ client' = [client EXCEPT ![i] = Down]
    /\ crashes' = crashes + 1
    /\ UNCHANGED <<clock, table, highest, sent>>

\* A client that comes back goes on with its session.
\* Go: Recover
Recover(i) ==
    /\ ~Up(i)
    /\ client' = [client EXCEPT ![i] = Fresh(i)]
    /\ UNCHANGED <<clock, table, highest, sent, crashes>>

-----------------------------------------------------------------------------
\* All have opened their sessions, which have the first numbers.
Init ==
    /\ clock = [i \in Clients |-> 0]
    /\ table = [tick |-> 1, last |-> Len(Gets), renewed |-> [i \in Clients |-> 1], queue |-> << >>]
    /\ highest = 0
    /\ client = [i \in Clients |-> Fresh(i)]
    /\ sent = [i \in Clients |-> [j \in Clients |-> << >>]]
    /\ crashes = 0

Next ==
    \/ \E i \in Clients : Get(i)
    \/ \E i \in Clients : Use(i)
    \/ \E i \in Clients : Unlock(i)
    \/ \E i \in Clients : HandleTold(i)
    \/ \E i \in Clients : HandleAsk(i)
    \/ \E i \in Clients : HandleWrite(i)
    \/ \E i \in Clients : Tick(i)
    \/ \E i \in Clients : Crash(i)
    \/ \E i \in Clients : Recover(i)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(***************************************************************************)
(* What holds of Lock: types, that only the holder believes that it holds  *)
(* the lock, and that it refines Mutex.                                    *)
(***************************************************************************)

Readings == 0..Until
Tokens == 0..table.last

IsMessage(m) ==
    \/ m.type \in {"get", "release"} /\ m.at \in Readings /\ m.seen \in 0..table.tick
    \/ m.type = "write" /\ m.token \in Tokens \ {0}
    \/ /\ m.type = "told"
       /\ m.at \in Readings
       /\ m.outcome \in {"done", "granted", "waiting", "absent", "gone"}
       /\ m.tick \in 1..table.tick
       /\ m.token \in Tokens

TypeOK ==
    /\ clock \in [Clients -> Readings]
    /\ table.renewed \in [Clients -> 0..table.tick]
    /\ \A k \in DOMAIN table.queue : table.queue[k].client \in Clients /\ (table.queue[k].token # 0 <=> k = 1)
    /\ highest \in Tokens
    /\ \A i \in Clients : Up(i) =>
         /\ client[i].until \in 0..(Until + Span)
         /\ client[i].tick \in 0..table.tick
         /\ client[i].since \in Readings
         /\ client[i].token \in Tokens
    /\ \A i, j \in Clients : \A k \in DOMAIN sent[i][j] : IsMessage(sent[i][j][k])
    /\ crashes \in 0..MaxCrashes

Holder == IF table.queue = << >> THEN 0 ELSE table.queue[1].client

\* Whatever the clocks do within their bounds, nobody else believes that it holds the lock.
OnlyTheHolderBelieves == \A i \in Clients : Holds(i) => Holder = i /\ client[i].token = table.queue[1].token

\* Tokens of writes never go down: see HandleWrite, and Mutex.
Abstract == INSTANCE Mutex WITH
    holder <- Holder, token <- table.last, believes <- {i \in Clients : Holds(i)}, written <- highest
RefinesMutex == Abstract!Spec

-----------------------------------------------------------------------------
\* Liveness.  Messages arrive in the end.  Clients need not do anything.  Time is bounded here, so nothing is said of sessions that
\* expire.
FairSpec == Spec /\ \A i \in Clients : WF_vars(HandleAsk(i)) /\ WF_vars(HandleTold(i)) /\ WF_vars(HandleWrite(i))

\* A client that is waiting when client 1 releases the lock gets it.
PassesOn == \A i \in Clients \ {1} : (client[1].over /\ Queued(table, i)) ~> Holder = i

-----------------------------------------------------------------------------
\* Values of the default model, Lock.cfg, that a configuration file cannot express.
DefaultGets == <<1, 1>>
=============================================================================
