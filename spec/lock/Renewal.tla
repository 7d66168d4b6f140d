------------------------------ MODULE Renewal -------------------------------
(***************************************************************************)
(* Renewals that a node proposes on behalf of clients: in a batch for      *)
(* waiters (lock/client/batch.go), and one by one when it relays those of  *)
(* holders (relay.go).  The response is a later read of the session.       *)
(*                                                                         *)
(* There is one exact clock.  Lock.tla shows how ticks and drifting clocks *)
(* implement it.  A request arrives late, repeatedly or never.             *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    Sessions,
    TTL,
    Delay,      \* how long a batch stays open
    Commit,     \* how long the log takes to apply a batch, unless it fails
    Until       \* the last reading of the clock

VARIABLES
    now,
    expires,    \* expires[s] is when the table ends session s
    lease,      \* lease[s] is until when its client relies on it
    sent,       \* sent[s] is when the client sent its latest request
    open,       \* the batch that requests join
    sealed,     \* the batch that is proposed
    applied,    \* the sessions whose latest request was applied
    upgraded,   \* all members know the command RenewAll
    arrived     \* history: arrived[s] is when a request of s last arrived

vars == <<now, expires, lease, sent, open, sealed, applied, upgraded, arrived>>

\* A batch lists sessions.  The latest requests of some of them wait for it.
Empty == [listed |-> {}, waiting |-> {}, due |-> 0]
Alive(s) == now < expires[s]
Renewed(S) == [s \in Sessions |-> IF s \in S /\ Alive(s) THEN now + TTL ELSE expires[s]]

Init ==
    /\ now = 0
    /\ expires = [s \in Sessions |-> TTL]
    /\ lease = expires
    /\ sent = [s \in Sessions |-> 0]
    /\ open = Empty
    /\ sealed = Empty
    /\ applied = {}
    /\ upgraded = FALSE
    /\ arrived = sent

\* A client sends a request, and gives up its previous one.
Send(s) ==
    /\ sent[s] < now /\ now < lease[s]
    /\ sent' = [sent EXCEPT ![s] = now]
    /\ open' = [open EXCEPT !.waiting = @ \ {s}]
    /\ sealed' = [sealed EXCEPT !.waiting = @ \ {s}]
    /\ applied' = applied \ {s}
    /\ UNCHANGED <<now, expires, lease, upgraded, arrived>>

Arrive(s) == sent[s] > 0 /\ arrived' = [arrived EXCEPT ![s] = now]
With(batch, s) == [batch EXCEPT !.listed = @ \cup {s}, !.waiting = @ \cup {s}]

Join(s) ==
    /\ Arrive(s)
    /\ open' = With(IF open = Empty THEN [open EXCEPT !.due = now + Delay] ELSE open, s)
    /\ UNCHANGED sealed
    /\ UNCHANGED <<now, expires, lease, sent, applied, upgraded>>

\* Before the upgrade, the batch is dropped.
Seal ==
    /\ open # Empty /\ sealed = Empty
    /\ sealed' = IF upgraded THEN [open EXCEPT !.due = now + Commit] ELSE Empty
    /\ open' = Empty
    /\ UNCHANGED <<now, expires, lease, sent, applied, upgraded, arrived>>

RenewAll ==
    /\ sealed # Empty
    /\ expires' = Renewed(sealed.listed)
    /\ applied' = applied \cup sealed.waiting
    /\ sealed' = Empty
    /\ UNCHANGED <<now, lease, sent, open, upgraded, arrived>>

Fail ==
    /\ sealed # Empty
    /\ sealed' = Empty
    /\ UNCHANGED applied
    /\ UNCHANGED <<now, expires, lease, sent, open, upgraded, arrived>>

Relay(s) ==
    /\ Arrive(s)
    /\ expires' = Renewed({s})
    /\ applied' = applied \cup {s}
    /\ UNCHANGED <<now, lease, sent, open, sealed, upgraded>>

\* A session that exists after the command was applied has been renewed by it.
Respond(s) ==
    /\ s \in applied
    /\ Alive(s)
    /\ lease' = [lease EXCEPT ![s] = sent[s] + TTL]
    /\ UNCHANGED <<now, expires, sent, open, sealed, applied, upgraded, arrived>>

Upgrade ==
    /\ ~upgraded
    /\ upgraded' = TRUE
    /\ UNCHANGED <<now, expires, lease, sent, open, sealed, applied, arrived>>

Tick ==
    /\ now < Until
    /\ \A batch \in {open, sealed} : batch = Empty \/ now < batch.due
    /\ now' = now + 1
    /\ UNCHANGED <<expires, lease, sent, open, sealed, applied, upgraded, arrived>>

Next ==
    \/ \E s \in Sessions : Send(s) \/ Join(s) \/ Relay(s) \/ Respond(s)
    \/ Seal \/ RenewAll \/ Fail \/ Upgrade \/ Tick

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
LeaseIsCovered == \A s \in Sessions : lease[s] <= expires[s]

DeadSessionsEnd == \A s \in Sessions : expires[s] <= arrived[s] + Delay + Commit + TTL

OldMembersGetNoBatch == sealed # Empty => upgraded
=============================================================================
