\* Code generated from ../abstract by "go generate ./spec". DO NOT EDIT.
---------------------------- MODULE CausalStore ----------------------------
(***************************************************************************)
(* A causally consistent store on several nodes, as its users see it.      *)
(*                                                                         *)
(* A write depends on all that its session has seen.  A node shows a write *)
(* only with all that it depends on, and never takes one back.  A session  *)
(* reads only where all is shown that it has seen.  What it reads is a     *)
(* function of the writes that are shown, so nodes that show the same      *)
(* writes answer the same.                                                 *)
(*                                                                         *)
(* These are the four guarantees of sessions: Happen gives monotonic       *)
(* writes and writes that follow reads, Read gives monotonic reads and     *)
(* reads of one's own writes.  There are no clocks, messages or disks.     *)
(*                                                                         *)
(* The actions say which steps are allowed, and do not enumerate them.     *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANTS
    Nodes,
    Sessions,
    Ops         \* a sequence of [session, node, kind, key].  The value of a write is its number.  The kinds are
                \* "read", "put", which replaces all that it depends on, and "update" and "delete", which replace
                \* what the session has read last

VARIABLES
    writes,     \* for each write that has happened: what it depends on, and its place in the order of values
    shown,      \* the writes that each node shows
    seen,       \* those that each session has seen
    answers     \* the values that each read has returned, a sequence

vars == <<writes, shown, seen, answers>>

Range(s) == {s[i] : i \in DOMAIN s}
Extends(f, g) == \A k \in DOMAIN g : k \in DOMAIN f /\ f[k] = g[k]

\* What the session of write k has read last, before k.
LastRead(k) ==
    LET reads == {j \in DOMAIN answers : j < k /\ Ops[j].session = Ops[k].session /\ Ops[j].key = Ops[k].key}
    IN IF reads = {} THEN {} ELSE Range(answers[CHOOSE j \in reads : \A i \in reads : i <= j])

Replaces(k) == IF Ops[k].kind = "put" THEN writes[k].past ELSE LastRead(k)

\* The values of a key where the writes S are shown: those that none of them has replaced.
Values(S, key) ==
    LET all == {k \in S : Ops[k].key = key}
    IN {k \in all : Ops[k].kind # "delete" /\ \A j \in all : k \notin Replaces(j)}

Init ==
    /\ writes = [k \in {} |-> k]
    /\ shown = [n \in Nodes |-> {}]
    /\ seen = [s \in Sessions |-> {}]
    /\ answers = [k \in {} |-> k]

-----------------------------------------------------------------------------
\* Write k happens at node n.  Its session may be told, and then has seen it.
Happen(k, n) ==
    /\ Ops[k].node = n /\ Ops[k].kind # "read"
    /\ k \in shown'[n]
    /\ seen[Ops[k].session] \subseteq writes'[k].past
    /\ \A j \in writes'[k].past : j \in DOMAIN writes' /\ writes'[j].place < writes'[k].place
    /\ \A j \in DOMAIN writes' \ {k} : writes'[j].place # writes'[k].place

\* Node n shows more: writes of other nodes, and those that happen there now.
Show(n) ==
    LET new == DOMAIN writes' \ DOMAIN writes IN
    /\ Extends(writes', writes)
    /\ \A k \in new : Happen(k, n)
    /\ shown' = [shown EXCEPT ![n] = @ \cup shown'[n]]
    /\ \A k \in shown'[n] : k \in DOMAIN writes' /\ writes'[k].past \subseteq shown'[n]
    /\ \A s \in Sessions :
         \/ seen'[s] = seen[s]
         \/ \E k \in new : Ops[k].session = s /\ seen[s] \cup {k} \subseteq seen'[s] /\ seen'[s] \subseteq shown'[n]
    /\ UNCHANGED answers

\* Read k is answered.
Read(k) ==
    LET n == Ops[k].node
        s == Ops[k].session
    IN
    /\ Ops[k].kind = "read" /\ k \notin DOMAIN answers
    /\ seen[s] \subseteq shown[n]
    /\ seen' = [seen EXCEPT ![s] = shown[n]]
    /\ DOMAIN answers' = DOMAIN answers \cup {k} /\ Extends(answers', answers)
    /\ Range(answers'[k]) = Values(shown[n], Ops[k].key)
    /\ \A i \in 2..Len(answers'[k]) : writes[answers'[k][i - 1]].place < writes[answers'[k][i]].place
    /\ UNCHANGED <<writes, shown>>

Next == (\E n \in Nodes : Show(n)) \/ (\E k \in DOMAIN Ops : Read(k))

Spec == Init /\ [][Next]_vars
=============================================================================
