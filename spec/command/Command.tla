------------------------------- MODULE Command -------------------------------
(***************************************************************************)
(* A command's path from a client, through a forwarding node and a         *)
(* replicated log, to the application and back.  The client retries in its *)
(* session, and reports "applied", "not applied" or "unknown".             *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANTS
    Commands,       \* 1..n
    Outstanding,    \* how far a sequence number may be ahead of the acknowledged one
    MaxSessions,
    MaxAttempts,    \* of all commands together
    Duplication     \* whether the network may deliver a request twice

VARIABLES
    calls,          \* the client's state of each command
    clients,        \* the client's state of each session
    attempts,       \* the number of attempts so far, which is the last request ID
    requests,       \* in flight to a "node" or the "leader", or uncommitted in the "log"
    responses,      \* in flight
    table,          \* the replicated state of each session
    applied         \* the commands in order of application; a result is a position in it

client == <<calls, clients, attempts>>
replica == <<table, applied>>
vars == <<client, requests, responses, replica>>

Range(f) == {f[x] : x \in DOMAIN f}
Max(S) == CHOOSE x \in S : \A y \in S : y <= x

\* phase is "new", "ready" for an attempt, "sent" or "done".
New == [phase |-> "new", session |-> 0, seq |-> 0, id |-> 0, known |-> "not applied", result |-> 0]
Ended == [open |-> FALSE, acknowledged |-> 0, results |-> << >>]

Init ==
    /\ calls = [c \in Commands |-> New]
    /\ clients = << >> /\ attempts = 0
    /\ requests = {} /\ responses = {}
    /\ table = << >> /\ applied = << >>

-----------------------------------------------------------------------------
\* The client.

Usable(s) == s \in DOMAIN clients /\ ~clients[s].over

\* The highest sequence number up to which no call waits.
Acknowledged(s) ==
    LET waiting == {x.seq : x \in {y \in Range(calls) : y.session = s /\ y.phase # "done"}}
    IN Max({n \in 0..clients[s].last : \A w \in waiting : n < w})

\* One step, because a registration that is lost or repeated applies no command.
Register ==
    /\ Len(clients) < MaxSessions /\ ~Usable(Len(clients))
    /\ clients' = Append(clients, [last |-> 0, over |-> FALSE])
    /\ table' = Append(table, [Ended EXCEPT !.open = TRUE])
    /\ UNCHANGED <<calls, attempts, requests, responses, applied>>

Begin(c) ==
    LET s == Len(clients) IN
    /\ calls[c].phase = "new" /\ Usable(s)
    /\ clients[s].last - Acknowledged(s) < Outstanding
    /\ clients' = [clients EXCEPT ![s].last = @ + 1]
    /\ calls' = [calls EXCEPT ![c] = [New EXCEPT !.phase = "ready", !.session = s, !.seq = clients'[s].last]]
    /\ UNCHANGED <<attempts, requests, responses, replica>>

Attempt(c) ==
    LET x == calls[c] IN
    /\ x.phase = "ready" /\ Usable(x.session) /\ attempts < MaxAttempts
    /\ attempts' = attempts + 1
    /\ calls' = [calls EXCEPT ![c].phase = "sent", ![c].id = attempts']
    /\ requests' = requests \cup {[at |-> "node", id |-> attempts', command |-> c, session |-> x.session,
                                   seq |-> x.seq, acknowledged |-> Acknowledged(x.session)]}
    /\ UNCHANGED <<clients, responses, replica>>

Response(id, kind) == [id |-> id, kind |-> kind, result |-> 0, cached |-> FALSE]

\* Ends the attempt of c.  After one unknown attempt, only a result helps.
Settle(c, m) ==
    LET x == [calls[c] EXCEPT !.id = 0] IN
    /\ calls[c].phase = "sent" /\ calls[c].id = m.id
    /\ calls' = [calls EXCEPT ![c] =
           CASE m.kind = "applied" -> [x EXCEPT !.phase = "done", !.known = "applied", !.result = m.result]
             [] m.kind = "unknown" -> [x EXCEPT !.phase = "ready", !.known = "unknown"]
             [] OTHER -> [x EXCEPT !.phase = "ready"]]
    /\ clients' = [clients EXCEPT ![x.session].over = @ \/ m.kind \in {"expired", "freed"}]
    /\ responses' = {other \in responses : other.id # m.id}
    /\ UNCHANGED <<attempts, requests, replica>>

Receive(c) == \E m \in responses : Settle(c, m)

\* The client or the forwarding node stops waiting: the response is lost or
\* late, the connection breaks, or the leader changes.
Timeout(c) == Settle(c, Response(calls[c].id, "unknown"))

\* A command moves to another session only if it is certainly not applied.
Restart(c) ==
    /\ calls[c].phase = "ready" /\ ~Usable(calls[c].session)
    /\ calls[c].known = "not applied"
    /\ calls' = [calls EXCEPT ![c] = New]
    /\ UNCHANGED <<clients, attempts, requests, responses, replica>>

\* The call returns what is known.
GiveUp(c) ==
    /\ calls[c].phase = "ready"
    /\ calls' = [calls EXCEPT ![c].phase = "done"]
    /\ UNCHANGED <<clients, attempts, requests, responses, replica>>

-----------------------------------------------------------------------------
\* The network and the log.  Both may delay and reorder requests.

\* A response that no call waits for is dropped.
Respond(ms) == responses' = responses \cup {m \in ms : \E c \in Commands : calls[c].id = m.id}

Move(from, to) ==
    /\ \E r \in requests, copy \in {FALSE, Duplication} :
        /\ r.at = from
        /\ requests' = (IF copy THEN requests ELSE requests \ {r}) \cup {[r EXCEPT !.at = to]}
    /\ UNCHANGED <<client, responses, replica>>

Forward == Move("node", "leader")
Propose == Move("leader", "log")

Lose ==
    /\ \E r \in requests : r.at # "log" /\ requests' = requests \ {r}
    /\ UNCHANGED <<client, responses, replica>>

Reject(rs) ==
    /\ requests' = requests \ rs
    /\ Respond({Response(r.id, "not applied") : r \in rs})
    /\ UNCHANGED <<client, replica>>

\* The receiver knows no leader, has lost leadership, or is overloaded.
Refuse == \E r \in requests : r.at # "log" /\ Reject({r})

\* A new leader drops some uncommitted entries for good, and keeps the others.
ChangeLeader == \E dropped \in SUBSET {r \in requests : r.at = "log"} : dropped # {} /\ Reject(dropped)

-----------------------------------------------------------------------------
\* The replicas, which are equal.

Acknowledge(x, n) ==
    [x EXCEPT !.acknowledged = Max({@, n}), !.results = [seq \in {k \in DOMAIN @ : k > n} |-> @[seq]]]

Execute(r) ==
    LET x == Acknowledge(table[r.session], r.acknowledged)
        cached == r.seq \in DOMAIN x.results
        result == IF cached THEN x.results[r.seq] ELSE Len(applied) + 1
        results == [seq \in DOMAIN x.results \cup {r.seq} |-> IF seq = r.seq THEN result ELSE x.results[seq]]
    IN IF ~x.open THEN Respond({Response(r.id, "expired")}) /\ UNCHANGED replica
       ELSE IF r.seq <= x.acknowledged THEN
            /\ Respond({Response(r.id, "freed")})
            /\ table' = [table EXCEPT ![r.session] = x] /\ UNCHANGED applied
       ELSE /\ Respond({[id |-> r.id, kind |-> "applied", result |-> result, cached |-> cached]})
            /\ table' = [table EXCEPT ![r.session] = [x EXCEPT !.results = results]]
            /\ applied' = IF cached THEN applied ELSE Append(applied, r.command)

Commit ==
    /\ \E r \in requests : r.at = "log" /\ requests' = requests \ {r} /\ Execute(r)
    /\ UNCHANGED client

Expire ==
    /\ \E s \in DOMAIN table : table[s].open /\ table' = [table EXCEPT ![s] = Ended]
    /\ UNCHANGED <<client, requests, responses, applied>>

\* The leader frees the results of a session that seems abandoned.
Reclaim ==
    /\ \E s \in DOMAIN table :
        /\ DOMAIN table[s].results # {}
        /\ table' = [table EXCEPT ![s] = Acknowledge(@, Max(DOMAIN @.results))]
    /\ UNCHANGED <<client, requests, responses, applied>>

Next ==
    \/ \E c \in Commands : Begin(c) \/ Attempt(c) \/ Receive(c) \/ Timeout(c) \/ Restart(c) \/ GiveUp(c)
    \/ Register \/ Forward \/ Propose \/ Lose \/ Refuse \/ ChangeLeader \/ Commit \/ Expire \/ Reclaim

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* No action changes a call that is done, so these hold from the report on.

Reported(c, outcome) == calls[c].phase = "done" /\ calls[c].known = outcome

AtMostOnce == \A i, j \in DOMAIN applied : applied[i] = applied[j] => i = j

ResultIsTrue ==
    \A c \in Commands : Reported(c, "applied") => calls[c].result \in DOMAIN applied /\ applied[calls[c].result] = c

NotAppliedIsTrue == \A c \in Commands : Reported(c, "not applied") => c \notin Range(applied)

\* Reachability goals.
CachedResult == \E m \in responses : m.cached
AppliedInNextSession == Reported(1, "applied") /\ calls[1].session > 1
NotAppliedAfterRetry == Reported(1, "not applied") /\ attempts > 1
UnknownAndApplied == Reported(1, "unknown") /\ 1 \in Range(applied)
UnknownAndUncommitted == Reported(1, "unknown") /\ applied = << >> /\ \E r \in requests : r.at = "log"
ExpiredAfterApplied == applied # << >> /\ \E m \in responses : m.kind = "expired"
FreedBeforeApplied == \E m \in responses : m.kind = "freed" /\ m.id = calls[1].id /\ 1 \notin Range(applied)
AppliedOutOfOrder == Len(applied) = 2 /\ calls[applied[1]].seq > calls[applied[2]].seq
=============================================================================
