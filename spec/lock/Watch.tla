------------------------------- MODULE Watch --------------------------------
(***************************************************************************)
(* The long polls of an observer (lock/client/watch.go).  A waiter is an   *)
(* observer that stops at the first change.  The states of a lock are      *)
(* numbered in log order.  Replicas lag, and each poll may go to another.  *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS Nodes, Changes

VARIABLES
    committed,  \* the latest state in the log
    applied,    \* applied[n] is the state of node n
    known,      \* the state that the observer has last received
    poll

vars == <<committed, applied, known, poll>>

None == [node |-> 0, phase |-> "none", watching |-> FALSE, notified |-> FALSE, index |-> 0]

Init == committed = 0 /\ applied = [n \in Nodes |-> 0] /\ known = 0 /\ poll = None

Change ==
    /\ committed < Changes
    /\ committed' = committed + 1
    /\ UNCHANGED <<applied, known, poll>>

Notified(n) == IF poll.node = n /\ poll.watching THEN [poll EXCEPT !.notified = TRUE] ELSE poll

Apply(n) ==
    /\ applied[n] < committed
    /\ applied' = [applied EXCEPT ![n] = @ + 1]
    /\ poll' = Notified(n)
    /\ UNCHANGED <<committed, known>>

Restore(n) ==
    /\ applied[n] < committed
    /\ applied' = [applied EXCEPT ![n] = committed]
    /\ poll' = Notified(n)
    /\ UNCHANGED <<committed, known>>

\* A poll arrives and replaces any earlier one.  The node registers a watcher, and begins a linearizable read.
Arrive(n) ==
    /\ poll' = [None EXCEPT !.node = n, !.phase = "reading", !.watching = TRUE, !.index = committed]
    /\ UNCHANGED <<committed, applied, known>>

Park ==
    /\ poll.phase = "reading"
    /\ applied[poll.node] >= poll.index
    /\ poll' = [poll EXCEPT !.phase = IF applied[poll.node] = known THEN "parked" ELSE "due"]
    /\ UNCHANGED <<committed, applied, known>>

\* A parked poll ends with a notification, or times out.
Respond ==
    /\ poll.phase \in {"parked", "due"}
    /\ known' = applied[poll.node]
    /\ poll' = None
    /\ UNCHANGED <<committed, applied>>

Next == Change \/ Park \/ Respond \/ \E n \in Nodes : Apply(n) \/ Restore(n) \/ Arrive(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
NoLostWakeup == poll.phase = "parked" /\ ~poll.notified => applied[poll.node] = known

ObservedInOrder == [][known' >= known]_vars
=============================================================================
