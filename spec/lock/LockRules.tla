----------------------------- MODULE LockRules ------------------------------
(***************************************************************************)
(* The rules of a lock service with fencing tokens, and of the guards that *)
(* check the tokens.  Proof.tla proves the properties at the end for any   *)
(* number of resources, grants and tokens.                                 *)
(*                                                                         *)
(* A resource is whatever one guard protects: there is one for each lock,  *)
(* and one for each permit of a semaphore.  The service is one state       *)
(* machine, on a replicated log that is assumed to be correct.  It hands   *)
(* out grants, each for one resource and with a token.  A grant is either  *)
(* exclusive (Lock, Acquire) or shared (RLock).                            *)
(*                                                                         *)
(* There are no clocks, and clients follow no rules.  The service may end  *)
(* any grant at any time, without notice.  A call may reach a guard under  *)
(* any grant that was ever issued, at any later time and any number of     *)
(* times, and may run for any length of time.  That covers expiry, paused  *)
(* clients, and delayed or duplicated writes.  Tokens are not forged.      *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    Resource,
    Grant,      \* names for grants
    Token,
    None

ASSUME Token \subseteq Nat /\ 0 \in Token
ASSUME None \notin Resource

VARIABLES
    \* The service.
    last,       \* no token above this one has been issued
    held,       \* the grants that have not ended

    \* What the service has told clients.  It never changes once issued.
    issued,     \* all grants so far
    resource,   \* resource[g] is what grant g is for
    token,      \* token[g] is its fencing token
    shared,     \* the grants that are shared

    \* The guards.
    highest,    \* highest[r] is the highest token that has reached r's guard
    running,    \* the grants under which a call runs inside a guard

    \* History, which no rule reads.
    earlier,    \* <<g, h>>: g was issued before h, for the same resource
    admitted    \* the grants under which a call has ever run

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

\* The effect of issuing grant g for resource r with token t.
Issue(g, r, t, isShared) ==
    /\ held' = held \cup {g}
    /\ issued' = issued \cup {g}
    /\ resource' = [resource EXCEPT ![g] = r]
    /\ token' = [token EXCEPT ![g] = t]
    /\ shared' = IF isShared THEN shared \cup {g} ELSE shared
    /\ earlier' =
           earlier \cup {<<e, g>> : e \in {e \in issued : resource[e] = r}}

\* A free resource is granted with a token above all earlier ones.  The order
\* in which waiting clients are served does not matter for safety.
Acquire(g, r, t, isShared) ==
    /\ g \notin issued
    /\ \A h \in held : resource[h] # r
    /\ t > last
    /\ last' = t
    /\ Issue(g, r, t, isShared)
    /\ UNCHANGED guards

\* A shared grant g joins a shared grant h that is held, and gets its token.
Join(g, h) ==
    /\ g \notin issued
    /\ h \in held
    /\ h \in shared
    /\ Issue(g, resource[h], token[h], TRUE)
    /\ UNCHANGED <<last, guards>>

\* A grant ends: it is released, or its session is closed or expires.
End(g) ==
    /\ held' = held \ {g}
    /\ UNCHANGED <<last, grants, guards>>

\* The counter skips ahead: it also numbers sessions, and follows wall clocks.
Skip(t) ==
    /\ t > last
    /\ last' = t
    /\ UNCHANGED <<held, grants, guards>>

-----------------------------------------------------------------------------
\* The guards.  A guard sees only the tokens of the calls that reach it.

\* A call arrives with a higher token.  From now on the guard refuses lower
\* ones, even if this call gives up before it runs.
Raise(r, t) ==
    /\ t > highest[r]
    /\ highest' = [highest EXCEPT ![r] = t]
    /\ UNCHANGED <<last, held, grants, running, admitted>>

\* A call begins to run if it has the highest token, and no call with another
\* token still runs.
Enter(g, r) ==
    /\ resource[g] = r
    /\ token[g] = highest[r]
    /\ \A h \in running : resource[h] = r => token[h] = token[g]
    /\ running' = running \cup {g}
    /\ admitted' = admitted \cup {g}
    /\ UNCHANGED <<last, held, grants, highest>>

\* The last running call under g returns.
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

\* The service never has conflicting holders.
ExclusiveGrants == \A g, h \in held : ~Conflict(g, h)

\* The tokens of a resource never decrease, and a grant has a larger token than
\* every earlier one with which it conflicts.
TokensGrow ==
    \A <<g, h>> \in earlier :
        /\ token[g] <= token[h]
        /\ Conflict(g, h) => token[g] < token[h]

\* Calls under conflicting grants never overlap, whether or not the grants have
\* ended meanwhile.
MutualExclusion == \A g, h \in running : ~Conflict(g, h)

\* Once a call under h has begun, no call runs under an earlier grant that
\* conflicts with h: a late write never overwrites that of a later holder.
NoLateWrite ==
    \A <<g, h>> \in earlier :
        Conflict(g, h) /\ h \in admitted => g \notin running
=============================================================================
