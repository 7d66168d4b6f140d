-------------------------------- MODULE Lock --------------------------------
(***************************************************************************)
(* A lock service with sessions, at the grain of the Go packages lock and  *)
(* lock/locktest: one action for each rule of the code, of the same name.  *)
(*                                                                         *)
(* The service is behind a log that is taken to be reliable, so a table    *)
(* that applies one command after the other is enough.  The table has no   *)
(* clock.  Its time is a number of ticks, and the next one begins when a   *)
(* client says that it has seen the current one for Length units of its    *)
(* own clock.  Two clocks differ by at most Apart.                         *)
(*                                                                         *)
(* Messages between two nodes arrive in their order, after any time.  So a *)
(* client that is cut off or paused is one whose messages wait.  Node 1    *)
(* has the service, and a client like all nodes.  There is one lock, and   *)
(* what it protects is at node 1 too, behind its guard.                    *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANTS
    Clients,        \* numbers from 1 on
    Gets,           \* how often each client may ask for the lock
    Using,          \* the clients that may write, once
    Unlocking,      \* the clients that may give the lock back
    TTL,            \* how many ticks a session lives after the one in which it was renewed
    Length,         \* how long a tick takes, on the clock of whoever measures it
    Span,           \* how long a client believes in its session after it has sent a command
    Apart,          \* how much two clocks may differ
    Until,          \* the last reading of a clock
    MaxCrashes      \* how often clients other than the first may crash

VARIABLES
    clock,          \* what the clock of each client reads
    table,          \* the state of the service
    highest,        \* the highest token that the guard has seen
    client,         \* the state of each client
    sent,           \* sent[i][j] are the messages from j to i on their way
    crashes         \* how many crashes there were

vars == <<clock, table, highest, client, sent, crashes>>

Max(a, b) == IF a > b THEN a ELSE b

-----------------------------------------------------------------------------
\* The table.  Its queue has the holder first, with a token, and then those that wait.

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

\* The table after a command of client i.
Applied(i, m) ==
    LET passed == Passed(table, m.seen)
        t == [passed EXCEPT !.renewed[i] = passed.tick]
    IN CASE passed.renewed[i] = 0 -> passed
         [] m.type = "release" -> Without(t, {i})
         [] m.type = "get" /\ Queued(t, i) -> t
         [] OTHER -> Settled([t EXCEPT !.queue = Append(@, [client |-> i, token |-> 0])])

Told(i, m, t) ==
    LET holds == t.queue # << >> /\ t.queue[1].client = i
        outcome == CASE t.renewed[i] = 0 -> "gone"
                     [] m.type = "release" -> IF Queued(Passed(table, m.seen), i) THEN "done" ELSE "absent"
                     [] OTHER -> IF holds THEN "granted" ELSE "waiting"
    IN [type |-> "told", at |-> m.at, outcome |-> outcome, tick |-> t.tick, token |-> IF outcome = "granted" THEN t.queue[1].token ELSE 0]

-----------------------------------------------------------------------------
\* Clients.  All but the first have seen the first tick from the beginning.

Fresh(i) ==
    [up |-> TRUE, until |-> 0, tick |-> IF i = 1 THEN 0 ELSE 1, since |-> 0, token |-> 0, gets |-> Gets[i],
     busy |-> FALSE, wrote |-> FALSE, over |-> FALSE]
Down == [up |-> FALSE]

Up(i) == client[i].up
\* Client i believes that it holds the lock.
Holds(i) == Up(i) /\ client[i].token # 0 /\ clock[i] < client[i].until

\* The tick that client i has seen for long enough to be over, or 0.
Seen(i) == IF clock[i] - client[i].since >= Length THEN client[i].tick ELSE 0

\* The messages on their way after node i has sent m to node 1.
Sending(i, m) == [sent EXCEPT ![1][i] = Append(@, m)]

\* Go: get
Get(i) ==
    /\ Up(i)
    /\ ~client[i].busy /\ ~client[i].over /\ client[i].gets > 0
    /\ client' = [client EXCEPT ![i].gets = @ - 1, ![i].busy = TRUE]
    /\ sent' = Sending(i, [type |-> "get", at |-> clock[i], seen |-> Seen(i)])
    /\ UNCHANGED <<clock, table, highest, crashes>>

\* Client i looks whether it holds the lock, and writes.
\* Go: use
Use(i) ==
    /\ i \in Using
    /\ Holds(i)
    /\ ~client[i].wrote
    /\ client' = [client EXCEPT ![i].wrote = TRUE]
    /\ sent' = Sending(i, [type |-> "write", token |-> client[i].token])
    /\ UNCHANGED <<clock, table, highest, crashes>>

\* Client i stops to believe that it holds the lock, and gives it back.
\* Go: unlock
Unlock(i) ==
    /\ i \in Unlocking
    /\ Holds(i)
    /\ ~client[i].busy
    /\ client' = [client EXCEPT ![i].token = 0, ![i].over = TRUE, ![i].busy = TRUE]
    /\ sent' = Sending(i, [type |-> "release", at |-> clock[i], seen |-> Seen(i)])
    /\ UNCHANGED <<clock, table, highest, crashes>>

\* An answer arrives at client i.
\* Go: handleTold
HandleTold(i) ==
    /\ Up(i)
    /\ sent[i][1] # << >>
    /\ LET m == Head(sent[i][1])
           n == [client[i] EXCEPT !.busy = FALSE, !.tick = Max(@, m.tick), !.since = IF m.tick > client[i].tick THEN clock[i] ELSE @]
       IN /\ m.type = "told"
          /\ client' = [client EXCEPT ![i] =
                CASE m.outcome = "gone" -> [n EXCEPT !.token = 0, !.over = TRUE]
                  [] m.outcome = "granted" -> [n EXCEPT !.until = Max(@, m.at + Span), !.token = m.token]
                  [] OTHER -> [n EXCEPT !.until = Max(@, m.at + Span)]]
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

\* Time passes for i.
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

\* Who waits when client 1 gives the lock back gets it.
PassesOn == \A i \in Clients \ {1} : (client[1].over /\ Queued(table, i)) ~> Holder = i

-----------------------------------------------------------------------------
\* Values of the default model, Lock.cfg, that a configuration file cannot express.
DefaultGets == <<1, 1>>
=============================================================================
