------------------------------- MODULE Named --------------------------------
\* One bounded counter of package counter/named/group, with one item in stock:
\* incarnations, epochs, membership, and the inheritance of rights. A node's cells
\* are the set of updates that they sum up. Each step is durable at once.
EXTENDS Integers, FiniteSets

CONSTANTS Nodes, Founders,
          Owner,      \* the node that has the right at first
          Victim,     \* the node that restarts, on any copy of its disk
          MaxStarts,
          MaxGifts,
          Changes     \* what operators may request: <<at, node, status>>

Unlisted == 0  Joining == 1  Active == 2  Leaving == 3  Evicted == 4  Left == 5  Forfeited == 6

VARIABLES node,    \* the state of each node
          spare,   \* the copy of the victim's disk that is not in use
          starts, gifts,
          sold     \* the sales that may have been acknowledged
vars == <<node, spare, starts, gifts, sold>>

Max(a, b) == IF a > b THEN a ELSE b
Least(S) == CHOOSE x \in S : \A y \in S : x <= y
Nobody == <<0, 0>>
Silent == [epoch |-> 0, closed |-> 0]
NoReports == [n \in Nodes |-> Silent]
Report(s) == [epoch |-> s.epoch, closed |-> s.closed]
Self(s) == <<s.id, s.incarnation>>
With(s, statuses) == {n \in Nodes : s.roster[n] \in statuses}
Members(s) == With(s, Joining..Leaving)
Runs(s) == ~s.stale /\ s.id \in Members(s)
Ready(s) == ~s.stale /\ s.roster[s.id] = Active /\ s.epoch > 0
Settled(s) == s.target # 0 /\ s.final >= s.target

\* An update moves a right. A sale moves it to Nobody.
Rights(s, holder) == Cardinality({u \in s.known : u.to = holder}) - Cardinality({u \in s.known : u.from = holder})
Move(s, from, to) ==
    [s EXCEPT !.known = @ \cup {[epoch |-> s.epoch, writer |-> Self(s), from |-> from, to |-> to, start |-> s.start,
                                 version |-> Cardinality({u \in s.known : u.writer = Self(s)})]}]

Initial(n) ==
    LET e == IF n \in Founders THEN 1 ELSE 0
    IN [id |-> n, incarnation |-> 1, start |-> 1, stale |-> FALSE,
        epoch |-> e, closed |-> e, final |-> e, target |-> e,
        roster |-> [m \in Nodes |-> IF {m, n} \subseteq Founders THEN Active ELSE Unlisted],
        reports |-> [m \in Nodes |-> IF m # n /\ {m, n} \subseteq Founders THEN [epoch |-> 1, closed |-> 1] ELSE Silent],
        session |-> [m \in Nodes |-> 1],
        known |-> {[epoch |-> 0, writer |-> Nobody, from |-> Nobody, to |-> <<Owner, 1>>, start |-> 0, version |-> 0]}]

Init == node = [n \in Nodes |-> Initial(n)] /\ spare = Initial(Victim) /\ starts = 1 /\ gifts = 0 /\ sold = {}

SetRoster(s, r) == IF r = s.roster THEN s ELSE [s EXCEPT !.roster = r, !.reports = NoReports, !.target = 0]

Completed(s) ==
    [n \in Nodes |->
        IF s.roster[n] = Joining THEN Active
        ELSE IF s.roster[n] >= Evicted /\ Cardinality(With(s, {Evicted})) > 1 THEN Forfeited
        ELSE IF s.roster[n] \in {Leaving, Evicted} THEN Left
        ELSE s.roster[n]]

RECURSIVE Advance(_)
AdvanceFrom(s) ==
    LET all == {Report(s)} \cup {s.reports[m] : m \in Members(s) \ {s.id}}
        epoch == Least({r.epoch : r \in all})
        closed == Least({r.closed : r \in all})
    IN IF ~Runs(s) \/ epoch = 0 THEN s
       ELSE IF s.target = 0 THEN Advance([s EXCEPT !.target = s.epoch + 2])
       ELSE IF s.closed < epoch THEN Advance([s EXCEPT !.closed = epoch])
       ELSE IF s.final < closed THEN Advance([s EXCEPT !.final = closed])
       ELSE IF s.closed = s.epoch /\ s.epoch < s.target THEN Advance([s EXCEPT !.epoch = @ + 1])
       ELSE IF Settled(s) /\ Completed(s) # s.roster /\ Completed(s)[s.id] = Active THEN Advance(SetRoster(s, Completed(s)))
       ELSE s

\* The same as AdvanceFrom(state). Under ENABLED, TLC evaluates an argument again at each
\* use, which takes exponential time in a recursion. A bound variable is evaluated once.
Advance(state) == CHOOSE t \in {AdvanceFrom(s) : s \in {state}} : TRUE

\* The handshake, in which s learns the roster and the incarnation of p.
Meet(s, p) ==
    LET t == SetRoster(s, [n \in Nodes |-> Max(s.roster[n], p.roster[n])])
    IN IF t.session[p.id] = p.incarnation THEN t
       ELSE [t EXCEPT !.session[p.id] = p.incarnation, !.reports[p.id] = Silent]

Merge(old, p) ==
    LET s == IF old.epoch = 0 /\ old.roster[old.id] # Active THEN [old EXCEPT !.epoch = p.epoch, !.closed = p.closed] ELSE old
    IN IF s.epoch < p.closed THEN [s EXCEPT !.stale = TRUE]
       ELSE IF p.epoch # 0 /\ p.epoch < s.closed THEN s
       ELSE [s EXCEPT !.epoch = Max(@, p.epoch), !.known = @ \cup p.known, !.reports[p.id] = Report(p)]

\* Node n receives the whole stream of m, and confirms the sales of m.
Sync(m, n) ==
    LET p == Meet(node[m], node[n])
        s == Merge(Meet(node[n], node[m]), p)
    IN /\ m # n /\ Runs(p) /\ Runs(Meet(node[n], node[m]))
       /\ node' = [node EXCEPT ![m] = p, ![n] = Advance(s)]
       /\ sold' = sold \cup {u \in s.known : Ready(s) /\ u.writer = Self(p) /\ u.to = Nobody}
       /\ UNCHANGED <<spare, starts, gifts>>

Sell(n) ==
    LET s == Move(node[n], Self(node[n]), Nobody)
    IN /\ Ready(s) /\ Rights(node[n], Self(s)) > 0
       /\ node' = [node EXCEPT ![n] = s]
       /\ sold' = IF Members(s) = {n} THEN sold \cup (s.known \ node[n].known) ELSE sold
       /\ UNCHANGED <<spare, starts, gifts>>

Give(n, m) ==
    LET s == node[n]
    IN /\ gifts < MaxGifts /\ Runs(s) /\ m \in Members(s) \ {n} /\ Rights(s, Self(s)) > 0
       /\ node' = [node EXCEPT ![n] = Move(s, Self(s), <<m, s.session[m]>>)]
       /\ gifts' = gifts + 1
       /\ UNCHANGED <<spare, starts, sold>>

Inherit(n, holder) ==
    LET s == node[n]
    IN /\ Ready(s) /\ Settled(s)
       /\ holder # Self(s) /\ Rights(s, holder) > 0
       /\ holder[1] = n \/ (s.roster[holder[1]] = Left /\ n = Least(With(s, {Active})))
       /\ node' = [node EXCEPT ![n] = Move(s, holder, Self(s))]
       /\ UNCHANGED <<spare, starts, gifts, sold>>

Change(n, m, status) ==
    /\ Runs(node[n]) /\ node[n].roster[m] < status
    /\ node' = [node EXCEPT ![n] = Advance(SetRoster(@, [@.roster EXCEPT ![m] = status]))]
    /\ UNCHANGED <<spare, starts, gifts, sold>>

\* The victim restarts on its disk or on the spare, and its last state becomes the spare.
Restart(disk) ==
    /\ starts < MaxStarts /\ starts' = starts + 1
    /\ node' = [node EXCEPT ![Victim] = [disk EXCEPT !.incarnation = starts + 1, !.start = starts + 1, !.target = 0, !.reports = NoReports]]
    /\ spare' = IF starts' < MaxStarts THEN node[Victim] ELSE Initial(Victim)
    /\ UNCHANGED <<gifts, sold>>

Next ==
    \/ \E m, n \in Nodes : Sync(m, n) \/ Give(n, m)
    \/ \E n \in Nodes : Sell(n) \/ \E holder \in Nodes \X (1..MaxStarts) : Inherit(n, holder)
    \/ \E c \in Changes : Change(c[1], c[2], c[3])
    \/ \E disk \in {node[Victim], spare} : Restart(disk)

Spec == Init /\ [][Next]_vars
FairSpec == Spec /\ WF_vars(Next)

NotOversold == Cardinality(sold) <= 1

NoDebt == \A n \in Nodes, holder \in Nodes \X (1..MaxStarts) : Rights(node[n], holder) >= 0

\* So merging by version loses no update. The field start is a history variable.
VersionsAreUnique ==
    \A u, v \in UNION {node[n].known : n \in Nodes} : u.writer = v.writer /\ u.version = v.version => u = v

\* So folding the epochs before final neither loses nor doubles an update.
FinalIsComplete ==
    \A n \in Nodes : \A m \in Members(node[n]) :
        node[m].epoch >= node[n].final => \A u \in node[m].known : u.epoch < node[n].final => u \in node[n].known

\* The right is never stranded, unless its node is refused and must be evicted.
GetsSold == <>(node[Victim].stale \/ \E u \in node[1].known : u.to = Nobody)

-----------------------------------------------------------------------------
\* Values of the default model, Named.cfg, that a configuration file cannot express.
DefaultChanges == {<<1, 2, Joining>>, <<2, 1, Leaving>>}
=============================================================================
