--------------------------- MODULE RecoveryRules ----------------------------
(***************************************************************************)
(* The rules of Viewstamped Replication with disks, as recovery/vr follows *)
(* them in all three strategies.  Proof.tla proves the properties at the   *)
(* end for any number of nodes, views and operations.                      *)
(*                                                                         *)
(* A replica's variables are its disk.  A rule that changes them is one    *)
(* record becoming durable, so a write that a crash loses is a step that   *)
(* is never taken.  The primary works ahead of its disk: it orders and     *)
(* sends operations from memory, and stores them as any replica does.      *)
(*                                                                         *)
(* What has been sent can be read by any node at any later time, or never: *)
(* messages may be lost, duplicated, reordered and forwarded.              *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS Node, Quorum, Op, View, Index, Leads

ASSUME Quorum \subseteq SUBSET Node
ASSUME \A P, Q \in Quorum : P \cap Q # {}
ASSUME View \subseteq Nat /\ 0 \in View
ASSUME Index \subseteq Nat /\ 0 \in Index
ASSUME Leads \subseteq Node \X View     \* a view has at most one primary
ASSUME \A <<m, v>> \in Leads, n \in Node : <<n, v>> \in Leads => m = n

\* A log is a set of entries <<position, operation>>.  Positions begin at 1.
Log == SUBSET (Index \X Op)
UpTo(l, k)       == {e \in l : e[1] <= k}
After(l, k)      == {e \in l : k < e[1]}
Between(l, j, k) == UpTo(After(l, j), k)
Max(a, b)        == IF a < b THEN b ELSE a

VARIABLES
    \* The disk of each node.
    view,       \* it has left all earlier views
    normal,     \* the last view whose log it has adopted
    log,        \* includes the entries that a snapshot has replaced
    length,     \* of the log
    commit,     \* the log is known to be committed up to here

    \* The memory of each node.
    role,       \* in its view: "collecting", "primary" or "none"
    assigned,   \* the last position that it has assigned as primary

    \* What has been sent.
    reports,    \* the DoViewChange messages
    reportLog,  \* reportLog[n][v] is the log that n has reported for view v
    started,    \* the views whose primary has chosen a log
    start,      \* start[v] is the length of that log
    viewLog,    \* viewLog[v] is that log, and what the primary has appended
    viewLength, \* its length
    acked,      \* acked[n][v] is n's highest PrepareOK in view v
    commits,    \* <<v, k>>: view v has committed its log up to position k

    \* History, which no rule reads.
    chosen,     \* the reports with which views have started
    executed    \* the entries that any application has executed

stored   == <<normal, log, length, commit>>
disk     == <<view, stored>>
memory   == <<role, assigned>>
reported == <<reports, reportLog>>
starts   == <<started, start, chosen>>
views    == <<starts, viewLog, viewLength>>
sent     == <<reported, views, acked, commits>>
vars     == <<disk, memory, sent, executed>>

Report == [from : Node, view : View, normal : View, length : Index]

TypeOK ==
    /\ view \in [Node -> View]        /\ normal \in [Node -> View]
    /\ log \in [Node -> Log]          /\ length \in [Node -> Index]
    /\ commit \in [Node -> Index]     /\ assigned \in [Node -> Index]
    /\ role \in [Node -> {"none", "collecting", "primary"}]
    /\ reports \subseteq Report       /\ reportLog \in [Node -> [View -> Log]]
    /\ started \subseteq View         /\ start \in [View -> Index]
    /\ viewLog \in [View -> Log]      /\ viewLength \in [View -> Index]
    /\ acked \in [Node -> [View -> Index]]
    /\ commits \subseteq View \X Index
    /\ chosen \subseteq Report        /\ executed \subseteq Index \X Op

\* View 0 has an empty log, and nobody leads it.
Init ==
    /\ view = [n \in Node |-> 0]      /\ normal = [n \in Node |-> 0]
    /\ log = [n \in Node |-> {}]      /\ length = [n \in Node |-> 0]
    /\ commit = [n \in Node |-> 0]    /\ assigned = [n \in Node |-> 0]
    /\ role = [n \in Node |-> "none"] /\ reports = {}
    /\ reportLog = [n \in Node |-> [v \in View |-> {}]]
    /\ started = {0}                  /\ start = [v \in View |-> 0]
    /\ viewLog = [v \in View |-> {}]  /\ viewLength = [v \in View |-> 0]
    /\ acked = [n \in Node |-> [v \in View |-> 0]]
    /\ commits = {} /\ chosen = {}    /\ executed = {}

-----------------------------------------------------------------------------
\* The view change.

\* A node enters a later view, at any time, and reports its log.
Enter(n, v) ==
    /\ v > view[n]
    /\ view' = [view EXCEPT ![n] = v]
    /\ reports' = reports \cup {[from |-> n, view |-> v,
           normal |-> normal[n], length |-> length[n]]}
    /\ reportLog' = [reportLog EXCEPT ![n][v] = log[n]]
    /\ role' = [role EXCEPT ![n] =
           IF <<n, v>> \in Leads THEN "collecting" ELSE "none"]
    /\ assigned' = [assigned EXCEPT ![n] = 0]
    /\ UNCHANGED <<stored, views, acked, commits, executed>>

\* Logs are ranked by their last normal view, and then by their length.
AtLeast(r, u, k) == r.normal > u \/ (r.normal = u /\ r.length >= k)

\* The primary starts its view with the best log that a quorum has reported.
StartView(p, Q, best) ==
    LET v == view[p] IN
    /\ role[p] = "collecting"
    /\ best \in reports
    /\ best.view = v
    /\ \A n \in Q : \E r \in reports :
           r.from = n /\ r.view = v /\ AtLeast(best, r.normal, r.length)
    /\ role' = [role EXCEPT ![p] = "primary"]
    /\ assigned' = [assigned EXCEPT ![p] = best.length]
    /\ started' = started \cup {v}
    /\ start' = [start EXCEPT ![v] = best.length]
    /\ viewLog' = [viewLog EXCEPT ![v] = reportLog[best.from][v]]
    /\ viewLength' = [viewLength EXCEPT ![v] = best.length]
    /\ chosen' = chosen \cup {best}
    /\ UNCHANGED <<disk, reported, acked, commits, executed>>

\* A node crashes or resigns.  It never leads this view again.
Forget(n) ==
    /\ role' = [role EXCEPT ![n] = "none"]
    /\ assigned' = [assigned EXCEPT ![n] = 0]
    /\ UNCHANGED <<disk, sent, executed>>

\* A node replaces the uncommitted part of its log by that of its view, up to
\* k.  It must take all that the view began with, and in one step.
Adopt(n, k) ==
    LET v == view[n] IN
    /\ v \in started
    /\ normal[n] < v
    /\ k >= start[v]
    /\ k >= commit[n]
    /\ k <= viewLength[v]
    /\ normal' = [normal EXCEPT ![n] = v]
    /\ log' = [log EXCEPT ![n] =
           UpTo(@, commit[n]) \cup Between(viewLog[v], commit[n], k)]
    /\ length' = [length EXCEPT ![n] = k]
    /\ UNCHANGED <<view, commit, memory, sent, executed>>

-----------------------------------------------------------------------------
\* Normal operation.

\* The primary gives operation x the next position, and sends it.
Prepare(p, i, x) ==
    /\ role[p] = "primary"
    /\ i = assigned[p] + 1
    /\ assigned' = [assigned EXCEPT ![p] = i]
    /\ viewLog' = [viewLog EXCEPT ![view[p]] = @ \cup {<<i, x>>}]
    /\ viewLength' = [viewLength EXCEPT ![view[p]] = i]
    /\ UNCHANGED <<disk, role, reported, starts, acked, commits, executed>>

\* A node that has adopted the log of its view stores more of it, up to k.
Store(n, k) ==
    /\ normal[n] = view[n]
    /\ k > length[n]
    /\ k <= viewLength[view[n]]
    /\ log' = [log EXCEPT ![n] = @ \cup Between(viewLog[view[n]], length[n], k)]
    /\ length' = [length EXCEPT ![n] = k]
    /\ UNCHANGED <<view, normal, commit, memory, sent, executed>>

\* A node acknowledges what its disk has of the log of view v.
Acknowledge(n, v, k) ==
    /\ view[n] = v
    /\ normal[n] = v
    /\ k <= length[n]
    /\ acked' = [acked EXCEPT ![n][v] = Max(@, k)]
    /\ UNCHANGED <<disk, memory, reported, views, commits, executed>>

\* What a quorum has acknowledged is committed.  The primary counts PrepareOK
\* messages.  In a chain, which is a quorum, the tail commits what reaches it,
\* since each member passes on only what its disk has.
Commit(v, k) ==
    /\ \E Q \in Quorum : \A n \in Q : acked[n][v] >= k
    /\ commits' = commits \cup {<<v, k>>}
    /\ UNCHANGED <<disk, memory, reported, views, acked, executed>>

\* A commit number is only a position.  Nodes apply it to the log of the view
\* in which it was reached, and to that of any later view.
Covered(v, k) == \E <<u, c>> \in commits : u <= v /\ k <= c

\* A node records a commit number for the log that it has.
Advance(n, k) ==
    /\ k > commit[n]
    /\ k <= length[n]
    /\ Covered(normal[n], k)
    /\ commit' = [commit EXCEPT ![n] = k]
    /\ UNCHANGED <<view, normal, log, length, memory, sent, executed>>

\* A node stores committed entries, or a snapshot of them, from the log of its
\* view.  It may do so before it has adopted that log, and keeps its later
\* entries and its last normal view: its log is then a mix of two views.
CatchUp(n, k) ==
    LET v == view[n] IN
    /\ k > commit[n]
    /\ k <= viewLength[v]
    /\ Covered(v, k)
    /\ log' = [log EXCEPT ![n] = UpTo(@, commit[n])
           \cup Between(viewLog[v], commit[n], k) \cup After(@, k)]
    /\ length' = [length EXCEPT ![n] = Max(@, k)]
    /\ commit' = [commit EXCEPT ![n] = k]
    /\ UNCHANGED <<view, normal, memory, sent, executed>>

\* Some node executes an entry, which need not be on its own disk yet.
Execute(i, x) ==
    /\ \E v \in started : <<i, x>> \in viewLog[v] /\ Covered(v, i)
    /\ executed' = executed \cup {<<i, x>>}
    /\ UNCHANGED <<disk, memory, sent>>

Next ==
    \/ \E n \in Node, v \in View : Enter(n, v)
    \/ \E p \in Node, Q \in Quorum, best \in Report : StartView(p, Q, best)
    \/ \E n \in Node : Forget(n)
    \/ \E n \in Node, k \in Index :
           Adopt(n, k) \/ Store(n, k) \/ Advance(n, k) \/ CatchUp(n, k)
    \/ \E p \in Node, i \in Index, x \in Op : Prepare(p, i, x)
    \/ \E n \in Node, v \in View, k \in Index : Acknowledge(n, v, k)
    \/ \E v \in View, k \in Index : Commit(v, k)
    \/ \E i \in Index, x \in Op : Execute(i, x)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* Logs a and b have the same operation at position i.
Same(a, b, i) == \A x \in Op : <<i, x>> \in a <=> <<i, x>> \in b

\* Every view begins with all that any earlier view commits, even afterwards.
CommittedSurvives ==
    \A w \in View : \A <<u, c>> \in commits, i \in Index :
        w \in started /\ u < w /\ 0 < i /\ i <= c
            => i <= start[w] /\ Same(viewLog[w], viewLog[u], i)

\* No two operations are executed, or stored as committed, at one position.
Decided(i, x) ==
    \/ <<i, x>> \in executed
    \/ \E n \in Node : i <= commit[n] /\ <<i, x>> \in log[n]
Agreement ==
    \A i \in Index, x, y \in Op : Decided(i, x) /\ Decided(i, y) => x = y
=============================================================================
