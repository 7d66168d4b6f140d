------------------------------ MODULE Counter ------------------------------
(***************************************************************************)
(* A counter that every node can increment while it is cut off, at the     *)
(* grain of the Go package counter: one action for each rule of the code,  *)
(* of the same name, with the storage of each node, what of it is not      *)
(* durable yet, crashes and recovery.                                      *)
(*                                                                         *)
(* Each node has a share, which only it changes.  Nodes tell each other    *)
(* which versions of the shares they know, and are sent the later ones.  A *)
(* node that retires closes its share, and its heir takes over the total.  *)
(* Rights of a bounded counter are given from one node to another.         *)
(*                                                                         *)
(* The comment of an action ends with the function that implements it.     *)
(* The network may lose, duplicate and reorder: messages is the set of all *)
(* that were ever sent, and one of them is lost by never being received.   *)
(* Timers are always pending, and may fire at any moment.                  *)
(***************************************************************************)
EXTENDS Integers, Sequences, TLC

CONSTANTS
    Nodes,          \* numbers from 1 on
    Ops,            \* what clients ask, a sequence of [node, kind, amount, to]; each node is asked its own in their order
    Bounded,        \* TRUE if the counter is never below zero
    Links,          \* pairs <<n, p>>: n gossips to p
    MaxCrashes,     \* how many crashes there are at most
    Crashing        \* the nodes that may crash

VARIABLES
    up,             \* which nodes run
    known,          \* the shares that each node knows, of its own the one that is durable
    disk,           \* what its storage holds for certain
    unsynced,       \* its records in flight, oldest first
    messages,       \* all messages ever sent
    asked,          \* which of Ops were asked
    told,           \* which of Ops were answered
    crashes         \* how many crashes there were

nodeVars == <<up, known, disk, unsynced>>
vars == <<nodeVars, messages, asked, told, crashes>>

-----------------------------------------------------------------------------
\* Functions that know some nodes and not others.

Empty == [r \in {} |-> r]
Put(f, r, v) == [s \in DOMAIN f \cup {r} |-> IF s = r THEN v ELSE f[s]]
Restrict(f, S) == [s \in DOMAIN f \cap S |-> f[s]]

RECURSIVE Sum(_, _)
Sum(f, S) == IF S = {} THEN 0 ELSE LET s == CHOOSE s \in S : TRUE IN f[s] + Sum(f, S \ {s})

-----------------------------------------------------------------------------
\* Shares.  A share knows whose totals are part of its own: theirs do not count
\* any more, whoever still has them.

None == [version |-> 0, total |-> 0, retired |-> {}, given |-> Empty, heir |-> 0]
Get(f, r) == IF r \in DOMAIN f THEN f[r] ELSE None
Retired(f) == UNION {f[r].retired : r \in DOMAIN f}

\* The latest of everything that f and g know.
Latest(f, g) ==
    LET all == [r \in DOMAIN f \cup DOMAIN g |-> IF Get(f, r).version >= Get(g, r).version THEN f[r] ELSE g[r]]
    IN Restrict(all, DOMAIN all \ Retired(all))

\* The same, with f and g bound to values.  TLC would evaluate them at each use, which is exponential in nested calls.
Join(f, g) == CHOOSE j \in {Latest(a, b) : a \in {f}, b \in {g}} : TRUE

Value(f) == Sum([r \in DOMAIN f |-> f[r].total], DOMAIN f)

\* The next version of share s: with amount n more, closed, and with rights given to r.
Plus(s, n) == [s EXCEPT !.version = @ + 1, !.total = @ + n]
Closed(s, heir) == [s EXCEPT !.version = @ + 1, !.heir = heir]
Giving(s, r, n) == [s EXCEPT !.version = @ + 1, !.given = Put(@, r, n + IF r \in DOMAIN @ THEN @[r] ELSE 0)]

\* The next version of share s, with all that the retired share f[r] had.
Inheriting(s, f, r) ==
    LET from == f[r].given
        given == [t \in DOMAIN s.given \cup DOMAIN from |->
                    (IF t \in DOMAIN s.given THEN s.given[t] ELSE 0) + (IF t \in DOMAIN from THEN from[t] ELSE 0)]
    IN [s EXCEPT !.version = @ + 1, !.total = @ + f[r].total, !.retired = @ \cup f[r].retired \cup {r}, !.given = given]

\* The share s of node n after it has taken over all that it is the heir of, directly or after another heir.
RECURSIVE Inherited(_, _, _)
Inherited(n, s, f) ==
    LET left == {r \in DOMAIN f \ s.retired : f[r].heir \in {n} \cup s.retired}
    IN IF left = {} THEN s ELSE Inherited(n, Inheriting(s, f, CHOOSE r \in left : TRUE), f)

-----------------------------------------------------------------------------
\* What node n has counted, also what is in flight to its disk.
Own(n) ==
    LET mine == {i \in DOMAIN unsynced[n] : n \in DOMAIN unsynced[n][i].shares}
    IN IF mine = {} THEN Get(known[n], n)
       ELSE unsynced[n][CHOOSE i \in mine : \A j \in mine : j <= i].shares[n]

Counting(n) == Own(n).heir = 0 /\ n \notin Retired(known[n])

\* By how much node n may decrement a bounded counter.
Rights(n) ==
    LET own == Own(n)
        me == {n} \cup own.retired
        received(f) == Sum(f, DOMAIN f \cap me)
        others == DOMAIN known[n] \ me
    IN own.total + received(own.given) - Sum(own.given, DOMAIN own.given)
       + Sum([r \in others |-> received(known[n][r].given)], others)

\* client is who is told once the record is durable, 0 for nobody.
Record(shares, client) == [shares |-> shares, client |-> client]
Writes(n, r) == unsynced' = [unsynced EXCEPT ![n] = Append(@, r)]

Digest(n, p) == [type |-> "digest", from |-> n, to |-> p, versions |-> [r \in DOMAIN known[n] |-> known[n][r].version]]
Delta(n, p, shares) == [type |-> "delta", from |-> n, to |-> p, shares |-> shares]
Send(m) == messages' = messages \cup {m}

-----------------------------------------------------------------------------
\* Client k asks its node, after all earlier clients of that node.
Asks(k, kind) ==
    LET n == Ops[k].node IN
    /\ Ops[k].kind = kind
    /\ k \notin asked
    /\ \A j \in 1..(k - 1) : Ops[j].node = n => j \in asked
    /\ up[n]
    /\ Counting(n)
    /\ asked' = asked \cup {k}
    /\ UNCHANGED <<up, known, disk, messages, told, crashes>>

\* Client k counts an amount.  A bounded counter decrements only by what the node has rights to.
\* Go: add
Add(k) ==
    LET n == Ops[k].node IN
    /\ Asks(k, "add")
    /\ Bounded /\ Ops[k].amount < 0 => Rights(n) + Ops[k].amount >= 0
    /\ Writes(n, Record(n :> Plus(Own(n), Ops[k].amount), k))

\* Client k gives rights to another node, which has not retired.
\* Go: give
Give(k) ==
    LET n == Ops[k].node
        r == Ops[k].to
    IN
    /\ Asks(k, "give")
    /\ r \notin Retired(known[n])
    /\ Get(known[n], r).heir = 0
    /\ Rights(n) >= Ops[k].amount
    /\ Writes(n, Record(n :> Giving(Own(n), r, Ops[k].amount), k))

\* Client k ends its node.  The heir has not retired.
\* Go: retire
Retire(k) ==
    LET n == Ops[k].node
        heir == Ops[k].to
    IN
    /\ Asks(k, "retire")
    /\ heir \notin Retired(known[n]) \cup Own(n).retired
    /\ Get(known[n], heir).heir = 0
    /\ Writes(n, Record(n :> Closed(Own(n), heir), k))

\* Node n tells p which versions it knows.
\* Go: gossip
Gossip(n, p) ==
    /\ up[n]
    /\ <<n, p>> \in Links
    /\ Send(Digest(n, p))
    /\ UNCHANGED <<nodeVars, asked, told, crashes>>

\* A digest arrives.  If it lacks something, the answer is that.
\* Go: handleDigest
DigestArrives(m) ==
    LET n == m.to
        missing == {r \in DOMAIN known[n] : r \notin DOMAIN m.versions \/ m.versions[r] < known[n][r].version}
    IN
    /\ up[n]
    /\ missing # {}
    /\ Send(Delta(n, m.from, Restrict(known[n], missing)))
    /\ UNCHANGED <<nodeVars, asked, told, crashes>>
HandleDigest == \E m \in messages : m.type = "digest" /\ DigestArrives(m)

\* A delta arrives.  What is news is known at once, and written.  If a node has retired whose heir is this one, its total
\* moves into this node's own share, in the same record.
\* Go: handleDelta
DeltaArrives(m) ==
    LET n == m.to
        news == {r \in DOMAIN m.shares : r \notin Retired(known[n]) /\ m.shares[r].version > Get(known[n], r).version}
        after == Join(known[n], Restrict(m.shares, news))
        own == Own(n)
        next == IF own.heir # 0 \/ n \in Retired(after) THEN own ELSE Inherited(n, own, after)
        shares == Restrict(m.shares, news)
    IN
    /\ up[n]
    /\ news # {}
    /\ known' = [known EXCEPT ![n] = after]
    /\ Writes(n, Record(IF next = own THEN shares ELSE Put(shares, n, next), 0))
    /\ UNCHANGED <<up, disk, messages, asked, told, crashes>>
HandleDelta == \E m \in messages : m.type = "delta" /\ DeltaArrives(m)

\* The oldest record of n becomes durable.  What n has counted is known to itself from now on, so that others may learn of
\* it, and the client is told.
\* Go: persist
Persist(n) ==
    /\ up[n]
    /\ unsynced[n] # << >>
    /\ LET r == Head(unsynced[n]) IN
       /\ disk' = [disk EXCEPT ![n] = Join(@, r.shares)]
       /\ known' = [known EXCEPT ![n] = Join(@, r.shares)]
       /\ told' = told \cup ({r.client} \ {0})
    /\ unsynced' = [unsynced EXCEPT ![n] = Tail(@)]
    /\ UNCHANGED <<up, messages, asked, crashes>>

-----------------------------------------------------------------------------
\* Faults

RECURSIVE Fold(_, _)
Fold(f, records) == IF records = << >> THEN f ELSE Fold(Join(f, Head(records).shares), Tail(records))

\* A node crashes.  Any number of the records in flight, oldest first, have reached its storage.
Crash(n) ==
    /\ crashes < MaxCrashes
    /\ n \in Crashing
    /\ up[n]
    /\ up' = [up EXCEPT ![n] = FALSE]
    /\ \E kept \in 0..Len(unsynced[n]) : disk' = [disk EXCEPT ![n] = Fold(@, SubSeq(unsynced[n], 1, kept))]
    /\ known' = [known EXCEPT ![n] = Empty]
    /\ unsynced' = [unsynced EXCEPT ![n] = << >>]
    /\ crashes' = crashes + 1
    /\ UNCHANGED <<messages, asked, told>>

\* A node that is down starts from what its storage holds.
\* Go: recoverNode
Recover(n) ==
    /\ ~up[n]
    /\ up' = [up EXCEPT ![n] = TRUE]
    /\ known' = [known EXCEPT ![n] = disk[n]]
    /\ UNCHANGED <<disk, unsynced, messages, asked, told, crashes>>

-----------------------------------------------------------------------------
Init ==
    /\ up = [n \in Nodes |-> TRUE]
    /\ known = [n \in Nodes |-> Empty]
    /\ disk = [n \in Nodes |-> Empty]
    /\ unsynced = [n \in Nodes |-> << >>]
    /\ messages = {}
    /\ asked = {}
    /\ told = {}
    /\ crashes = 0

\* TLC names an edge by the outermost action whose parameters are constants: so messages are found inside the actions.
Next ==
    \/ \E k \in DOMAIN Ops : Add(k)
    \/ \E k \in DOMAIN Ops : Give(k)
    \/ \E k \in DOMAIN Ops : Retire(k)
    \/ \E n \in Nodes, p \in Nodes : Gossip(n, p)
    \/ HandleDigest
    \/ HandleDelta
    \/ \E n \in Nodes : Persist(n)
    \/ \E n \in Nodes : Crash(n)
    \/ \E n \in Nodes : Recover(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(***************************************************************************)
(* What holds of Counter: types, invariants, that it refines Count, and,   *)
(* if nodes crash only so often and all else is fair, that in the end all  *)
(* nodes have the same value.                                              *)
(*                                                                         *)
(* The amounts of a model are different powers of 4, or their negatives,   *)
(* so that a value says which increments are part of it: a sum in which    *)
(* one counts twice is no sum of different increments.                     *)
(***************************************************************************)

Increments == {k \in DOMAIN Ops : Ops[k].kind = "add"}
AmountOf == [k \in Increments |-> Ops[k].amount]
Sums == {Sum(AmountOf, S) : S \in SUBSET Increments}
Parts == [v \in Sums |-> CHOOSE S \in SUBSET Increments : Sum(AmountOf, S) = v]

\* What all storages know together.
RECURSIVE JoinAll(_)
JoinAll(S) == IF S = {} THEN Empty ELSE LET n == CHOOSE n \in S : TRUE IN Join(disk[n], JoinAll(S \ {n}))
Truth == JoinAll(Nodes)

-----------------------------------------------------------------------------
\* Types

IsShare(s) ==
    /\ s.version \in 1..(2 * Len(Ops))
    /\ s.total \in Int
    /\ s.retired \subseteq Nodes
    /\ DOMAIN s.given \subseteq Nodes
    /\ \A r \in DOMAIN s.given : s.given[r] > 0
    /\ s.heir \in {0} \cup Nodes
AreShares(f) == DOMAIN f \subseteq Nodes /\ \A r \in DOMAIN f : IsShare(f[r])

TypeOK ==
    /\ up \in [Nodes -> BOOLEAN]
    /\ \A n \in Nodes : AreShares(known[n]) /\ AreShares(disk[n])
    /\ \A n \in Nodes : \A i \in DOMAIN unsynced[n] :
         AreShares(unsynced[n][i].shares) /\ unsynced[n][i].client \in {0} \cup DOMAIN Ops
    /\ \A m \in messages :
         /\ {m.from, m.to} \subseteq Nodes
         /\ \/ m.type = "digest" /\ DOMAIN m.versions \subseteq Nodes
            \/ m.type = "delta" /\ AreShares(m.shares)
    /\ told \subseteq asked
    /\ asked \subseteq DOMAIN Ops
    /\ crashes \in 0..MaxCrashes

-----------------------------------------------------------------------------
\* Invariants

\* Each increment counts once, in the value of every node and in what all storages know together.
CountedOnce == Value(Truth) \in Sums /\ \A n \in Nodes : Value(known[n]) \in Sums

\* What a client was told is durable.
ToldIsKept == told \cap Increments \subseteq Parts[Value(Truth)]

\* A node that runs sees what its own clients were told.
ToldIsSeen == \A n \in Nodes : up[n] => {k \in told \cap Increments : Ops[k].node = n} \subseteq Parts[Value(known[n])]

\* Whoever knows a version of a share knows the same: only its node changes it.
Shares == {known[n] : n \in Nodes} \cup {disk[n] : n \in Nodes} \cup {m.shares : m \in {m \in messages : m.type = "delta"}}
OneContent == \A f, g \in Shares : \A r \in DOMAIN f \cap DOMAIN g : f[r].version = g[r].version => f[r] = g[r]

\* A bounded counter is not below zero, at any node.
NotNegative == Bounded => Value(Truth) >= 0 /\ \A n \in Nodes : Value(known[n]) >= 0

-----------------------------------------------------------------------------
\* Refinement

Abstract == INSTANCE Count WITH
    counted <- Parts[Value(Truth)], told <- told \cap Increments, seen <- [n \in Nodes |-> Parts[Value(known[n])]]
RefinesCount == Abstract!Spec

-----------------------------------------------------------------------------
(***************************************************************************)
(* Liveness.  Clients need do nothing, and nodes crash at most MaxCrashes  *)
(* times: so every run has a tail without faults.  In it messages that     *)
(* were sent arrive, records become durable, timers fire and nodes that    *)
(* are down recover.                                                       *)
(***************************************************************************)
Fairness ==
    /\ \A n \in Nodes : WF_vars(Persist(n)) /\ WF_vars(Recover(n))
    /\ \A l \in Links :
         /\ WF_vars(Gossip(l[1], l[2]))
         /\ WF_vars(\E m \in messages : m.type = "digest" /\ m.from = l[1] /\ m.to = l[2] /\ DigestArrives(m))
         /\ WF_vars(\E m \in messages : m.type = "delta" /\ m.from = l[2] /\ m.to = l[1] /\ DeltaArrives(m))

FairSpec == Spec /\ Fairness

\* In the end all nodes know the same, which is all that counts.
Converges == <>[](\A n \in Nodes : up[n] /\ known[n] = Truth)

\* In the end no retired share is left whose heir counts.
HeirsTakeOver == <>[](\A n \in Nodes : \A r \in DOMAIN known[n] : known[n][r].heir # 0 => Get(known[n], known[n][r].heir).heir # 0)

-----------------------------------------------------------------------------
\* Values of the default model, Counter.cfg, that a configuration file cannot express.
DefaultOps == <<[node |-> 1, kind |-> "add", amount |-> 1, to |-> 0], [node |-> 1, kind |-> "add", amount |-> 4, to |-> 0]>>
DefaultLinks == {<<1, 2>>, <<2, 1>>}
=============================================================================
