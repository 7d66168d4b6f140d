\* Code generated from ../abstract by "go generate ./spec". DO NOT EDIT.
-------------------------------- MODULE Store -------------------------------
(***************************************************************************)
(* A key-value store with revisions, as its users see it.                  *)
(*                                                                         *)
(* There is one copy, which has the whole state of each revision.  A       *)
(* transaction takes effect in one revision or not at all.  The keys of a  *)
(* lease end with it, and not before its time.  A read sees a revision     *)
(* that is at least the one at its beginning.  A watcher is told how each  *)
(* revision differs from the one before, or that a compaction has passed   *)
(* it.                                                                     *)
(***************************************************************************)
EXTENDS Integers, Sequences

CONSTANTS
    Watched,        \* the keys that the watcher is told of
    TTL             \* how many whole ticks the lease lives

VARIABLES
    log,            \* the commands so far, each with its answer
    history,        \* history[r] is the set of the pairs that are there in revision r
    compacted,      \* the oldest revision that is promised to a watcher
    tick,           \* the time
    expiry,         \* the tick at whose beginning the lease ends, 0 if there is no lease
    read,           \* the last read
    watch           \* the watcher has been told of the revisions from watch.from to before watch.next

vars == <<log, history, compacted, tick, expiry, read, watch>>

Range(s) == {s[k] : k \in DOMAIN s}
Revision == Len(history)
Now == history[Revision]

\* The pair of a key in a state.  One that is not there has version 0.
Absent(k, r) == [key |-> k, value |-> 0, create |-> 0, mod |-> r, version |-> 0, leased |-> FALSE]
Of(pairs, k) == IF \E p \in pairs : p.key = k THEN CHOOSE p \in pairs : p.key = k ELSE Absent(k, 0)

\* The next state is a new revision if it differs from the present one.
Becomes(pairs) == history' = IF pairs = Now THEN history ELSE Append(history, pairs)

Written(o) ==
    LET old == Of(Now, o.key)
    IN [key |-> o.key, value |-> o.value, create |-> IF old.version = 0 THEN Revision + 1 ELSE old.create,
        mod |-> Revision + 1, version |-> old.version + 1, leased |-> o.leased]

Transaction(c, outcome) ==
    LET holds == \A x \in c.if : Of(Now, x.key).mod = x.mod
        ops == Range(IF holds THEN c.then ELSE c.else)
        puts == {o \in ops : o.kind = "put"}
        gone == {o.key : o \in puts} \cup UNION {o.keys : o \in ops \ puts}
    IN IF expiry = 0 /\ \E o \in puts : o.leased
       THEN outcome = "no lease" /\ UNCHANGED history
       ELSE /\ outcome = IF holds THEN "done" ELSE "otherwise"
            /\ Becomes({p \in Now : p.key \notin gone} \cup {Written(o) : o \in puts})

Succeeds(c) ==
    CASE c.kind = "grant" -> expiry = 0
      [] c.kind \in {"renew", "revoke"} -> expiry # 0
      [] c.kind = "compact" -> c.revision \in (compacted + 1)..Revision
      [] c.kind = "pass" -> TRUE

Do ==
    /\ Len(log') = Len(log) + 1
    /\ SubSeq(log', 1, Len(log)) = log
    /\ LET e == log'[Len(log')]
           c == e.command
           Is(kind) == c.kind = kind /\ Succeeds(c)
       IN /\ tick' = IF Is("pass") /\ c.seen = tick THEN tick + 1 ELSE tick
          /\ compacted' = IF Is("compact") THEN c.revision ELSE compacted
          /\ expiry' = CASE Is("grant") \/ Is("renew") -> tick + TTL + 1
                         [] Is("revoke") \/ tick' = expiry -> 0
                         [] OTHER -> expiry
          /\ IF c.kind = "txn" THEN Transaction(c, e.outcome)
             ELSE /\ (e.outcome = "done") = Succeeds(c)
                  /\ Becomes({p \in Now : p.leased => expiry' # 0})
          /\ e.revision = Len(history')
    /\ UNCHANGED <<read, watch>>

Read ==
    /\ \/ read.is # "asked" /\ read' = [is |-> "asked", least |-> Revision]
       \/ /\ read.is = "asked"
          /\ \E r \in read.least..Revision : read' = [is |-> "answered", revision |-> r, pairs |-> history[r]]
    /\ UNCHANGED <<log, history, compacted, tick, expiry, watch>>

\* What revision r has changed of the watched keys.
Changed(r) ==
    LET differ == {k \in Watched : Of(history[r], k) # Of(history[r - 1], k)}
    IN {IF Of(history[r], k).version = 0 THEN Absent(k, r) ELSE Of(history[r], k) : k \in differ}

\* The changes of the revisions from one to another, in their order.
Changes(from, to) == SelectSeq([k \in 1..(to - from + 1) |-> Changed(from + k - 1)], LAMBDA pairs : pairs # {})

Watch ==
    /\ \/ \E r \in watch.next..Revision : watch' = [watch EXCEPT !.next = r + 1, !.told = @ \o Changes(watch.next, r)]
       \/ \E r \in (watch.next + 1)..compacted : watch' = [from |-> r, next |-> r, told |-> << >>]
    /\ UNCHANGED <<log, history, compacted, tick, expiry, read>>

Init ==
    /\ log = << >> /\ history = <<{}>> /\ compacted = 0 /\ tick = 1 /\ expiry = 0
    /\ read = [is |-> "idle"]
    /\ watch = [from |-> 2, next |-> 2, told |-> << >>]

Next == Do \/ Read \/ Watch

Spec == Init /\ [][Next]_vars
=============================================================================
