----------------------------- MODULE LockRules ------------------------------
(***************************************************************************)
(* A lock service with fencing tokens, like the sequencers of Chubby       *)
(* (Burrows 2006).                                                         *)
(*                                                                         *)
(* A lock alone does not protect a resource.  The holder may pause, lose   *)
(* the lock to another client, and then wake up and write.  So:            *)
(*                                                                         *)
(*   1. The service gives each new holder a larger number, its token.      *)
(*   2. A client sends its token with each call to the resource.           *)
(*   3. A guard in front of the resource remembers the highest token that  *)
(*      it has seen, and refuses calls with a lower one.                   *)
(*                                                                         *)
(* A grant is one client's hold on one lock, from start to end.  Clients   *)
(* have no variables here.  A "call under grant g" is a call, such as a    *)
(* write, that carries the token of g.  It may arrive at any time, even    *)
(* long after g has ended.  That covers paused clients, and delayed or     *)
(* duplicated calls.  But no call runs with a forged token.                *)
(*                                                                         *)
(* There are no clocks: the service may end a grant at any time.  So the   *)
(* properties hold even if leases are timed wrongly.  For mistakes in the  *)
(* timing of leases, run the second model, MCRenew.tla.                    *)
(*                                                                         *)
(* Proof.tla proves the properties at the end for any number of resources, *)
(* grants and tokens.  LockRules.cfg is a small model for TLC, and         *)
(* README.md lists mistakes to try in it.                                  *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    Resource,   \* what locks protect; each has its own lock and its own guard
                \* (each permit of a semaphore counts as one resource)
    Grant,      \* names for grants, each used at most once
    Token,      \* the numbers that can be tokens; no grant gets 0
    None        \* the resource of a grant that is not issued yet

ASSUME Token \subseteq Nat /\ 0 \in Token
ASSUME None \notin Resource

VARIABLES
    \* The service.  It is one state machine, whose replication is left out.
    last,       \* its counter: no token above this one has been issued
    held,       \* the grants that are issued and have not ended

    \* What the service has told clients.  They keep it after a grant ends.
    issued,     \* the grants that were ever issued
    resource,   \* resource[g] is the resource that grant g locks
    token,      \* token[g] is its fencing token
    shared,     \* the grants of read locks; all others are exclusive

    \* The guards.
    highest,    \* highest[r] is the highest token that has reached r's guard
    running,    \* the grants with a call that is past the guard, and still runs

    \* History.  It is only there to state the properties.
    earlier,    \* has <<g, h>> if g was issued before h, for the same resource
    admitted    \* the grants with a call that has ever passed the guard

grants == <<issued, resource, token, shared, earlier>>
guards == <<highest, running, admitted>>
vars   == <<last, held, grants, guards>>

TypeOK ==
    /\ last \in Token
    /\ held \subseteq Grant
    /\ issued \subseteq Grant
    /\ resource \in [Grant -> Resource \cup {None}]
    /\ token \in [Grant -> Token]
    /\ shared \subseteq Grant
    /\ highest \in [Resource -> Token]
    /\ running \subseteq Grant
    /\ earlier \subseteq Grant \X Grant
    /\ admitted \subseteq Grant

Init ==
    /\ last = 0
    /\ held = {}
    /\ issued = {}
    /\ resource = [g \in Grant |-> None]
    /\ token = [g \in Grant |-> 0]
    /\ shared = {}
    /\ highest = [r \in Resource |-> 0]
    /\ running = {}
    /\ earlier = {}
    /\ admitted = {}

-----------------------------------------------------------------------------
\* The service.

\* The effect of issuing grant g for resource r with token t.  Acquire and Join
\* say when the service may do so.
Issue(g, r, t, isShared) ==
    /\ held' = held \cup {g}
    /\ issued' = issued \cup {g}
    /\ resource' = [resource EXCEPT ![g] = r]
    /\ token' = [token EXCEPT ![g] = t]
    /\ shared' = IF isShared THEN shared \cup {g} ELSE shared
    /\ earlier' =
           earlier \cup {<<e, g>> : e \in {e \in issued : resource[e] = r}}

\* A client gets the lock of r, which no client holds.  Its token t is above all
\* earlier ones.  There is no queue: safety does not depend on who is next.
Acquire(g, r, t, isShared) ==
    /\ g \notin issued
    /\ \A h \in held : resource[h] # r
    /\ t > last
    /\ last' = t
    /\ Issue(g, r, t, isShared)
    /\ UNCHANGED guards

\* Grant g joins grant h, which holds a read lock.  It gets the token of h: with
\* a higher one, its first call would make the guard refuse the calls of h.
Join(g, h) ==
    /\ g \notin issued
    /\ h \in held
    /\ h \in shared
    /\ Issue(g, resource[h], token[h], TRUE)
    /\ UNCHANGED <<last, guards>>

\* A grant ends: its client unlocks, or its lease expires.  The guard is not
\* told, and the client may not know either.
End(g) ==
    /\ held' = held \ {g}
    /\ UNCHANGED <<last, grants, guards>>

\* The counter skips ahead, so tokens need not be consecutive.  (The Go code
\* also takes session IDs from this counter, and raises it to the wall clock.)
Skip(t) ==
    /\ t > last
    /\ last' = t
    /\ UNCHANGED <<held, grants, guards>>

-----------------------------------------------------------------------------
\* The guards.  A guard never asks the service who holds the lock.  It sees only
\* the tokens of the calls, such as writes, that reach it.

\* A call arrives with a higher token than the guard has seen.  From now on the
\* guard refuses lower tokens, even if this call gives up before it runs.  The
\* properties hold for any t, so the rule does not ask where t comes from.
Raise(r, t) ==
    /\ t > highest[r]
    /\ highest' = [highest EXCEPT ![r] = t]
    /\ UNCHANGED <<last, held, grants, running, admitted>>

\* A call under grant g passes the guard of r, and begins to run.  Its token
\* must be the highest that the guard has seen: this is the fencing check.  (A
\* call with a higher token takes the step Raise first.)  The call must also
\* wait for running calls with another token, since a call of the previous
\* holder may have passed the check and not have finished.
Enter(g, r) ==
    /\ resource[g] = r
    /\ token[g] = highest[r]
    /\ \A h \in running : resource[h] = r => token[h] = token[g]
    /\ running' = running \cup {g}
    /\ admitted' = admitted \cup {g}
    /\ UNCHANGED <<last, held, grants, highest>>

\* The calls under g finish, after any length of time.
Leave(g) ==
    /\ running' = running \ {g}
    /\ UNCHANGED <<last, held, grants, highest, admitted>>

-----------------------------------------------------------------------------
Next ==
    \/ \E g \in Grant, r \in Resource, t \in Token, isShared \in BOOLEAN :
           Acquire(g, r, t, isShared)
    \/ \E g, h \in Grant : Join(g, h)
    \/ \E g \in Grant : End(g)
    \/ \E t \in Token : Skip(t)
    \/ \E r \in Resource, t \in Token : Raise(r, t)
    \/ \E g \in Grant, r \in Resource : Enter(g, r)
    \/ \E g \in Grant : Leave(g)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* Two grants conflict if they are for one resource and are not both shared.
Conflict(g, h) ==
    /\ g # h
    /\ resource[g] = resource[h]
    /\ ~(g \in shared /\ h \in shared)

\* At the service, a lock has one exclusive holder, only readers, or no holder.
ExclusiveGrants == \A g, h \in held : ~Conflict(g, h)

\* The tokens of a resource never decrease, and a grant has a larger token than
\* every earlier one with which it conflicts.
TokensGrow ==
    \A <<g, h>> \in earlier :
        /\ token[g] <= token[h]
        /\ Conflict(g, h) => token[g] < token[h]

\* At the resource, calls under conflicting grants never overlap, even if a
\* client goes on after its grant has ended.
MutualExclusion == \A g, h \in running : ~Conflict(g, h)

\* Once a call under h has begun, no call runs under an earlier grant that
\* conflicts with h: a late write never overwrites that of a later holder.
NoLateWrite ==
    \A <<g, h>> \in earlier :
        Conflict(g, h) /\ h \in admitted => g \notin running
=============================================================================
