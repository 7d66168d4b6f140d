------------------------------ MODULE Detector ------------------------------
(***************************************************************************)
(* Probes with suspicion (Das, Gupta and Motivala, "SWIM: Scalable         *)
(* Weakly-consistent Infection-style Process Group Membership Protocol",   *)
(* 2002, sections 3 and 4) at the grain of the Go package detector: one    *)
(* action for each rule of the code, of the same name.                     *)
(*                                                                         *)
(* It covers small groups, in which every message carries all that its     *)
(* sender thinks of the members.  The comment of an action ends with the   *)
(* function that implements it.                                            *)
(*                                                                         *)
(* The network may lose, duplicate and reorder: messages is the set of all *)
(* that were ever sent.  Each node has a clock of its own, which counts    *)
(* intervals between probes.  Timers fire at any moment, but a probe is    *)
(* followed by the next one only when the clock has moved.  If it has      *)
(* moved by more than 1, the node was paused.                              *)
(***************************************************************************)
EXTENDS Integers, FiniteSets

CONSTANTS
    Nodes,          \* the members, numbers from 1 on
    Probing,        \* those whose timers fire and whose clocks move
    Leaving,        \* those that may leave the group
    Crashing,       \* those that may crash
    MaxCrashes,     \* how many crashes there are at most
    Suspicion,      \* how long suspects can contradict
    Apart,          \* how much two clocks may differ
    Until           \* the last reading of a clock

VARIABLES
    clock,          \* what the clock of each node reads
    disk,           \* the number of the last life in each storage
    node,           \* the volatile state of each node
    messages,       \* all messages ever sent
    crashes         \* how many crashes there were

vars == <<clock, disk, node, messages, crashes>>

ASSUME Probing \cup Leaving \cup Crashing \subseteq Nodes

-----------------------------------------------------------------------------
\* What is thought of a member: its life, its turn in that life, and a status.

Alive == 0
Suspect == 1
Dead == 2
Left == 3

Life(m) == m[1]
Turn(m) == m[2]
Status(m) == m[3]
With(m, status) == <<Life(m), Turn(m), status>>

\* m says something newer than the other, of the same member.
Newer(m, than) ==
    \/ Life(m) > Life(than)
    \/ Life(m) = Life(than) /\ Turn(m) > Turn(than)
    \/ Life(m) = Life(than) /\ Turn(m) = Turn(than) /\ Status(m) > Status(than)

Max(a, b) == IF a > b THEN a ELSE b
Min(a, b) == IF a < b THEN a ELSE b
Least(S) == CHOOSE x \in S : \A y \in S : x <= y
\* The first element of S after x, in a circle.
After(x, S) == IF \E y \in S : y > x THEN Least({y \in S : y > x}) ELSE Least(S)

-----------------------------------------------------------------------------
\* Nodes.  since is when a suspicion began, 0 for members that are no suspects.
\* A probe of node 0 is none.

NoProbe == [target |-> 0, at |-> 0, asked |-> FALSE]

Down == [phase |-> "down"]

\* Others are taken to be in their first life until something later is heard of them.
Started(i, life) ==
    [phase |-> "starting", view |-> [j \in Nodes |-> <<IF j = i THEN life ELSE 1, 0, Alive>>],
     since |-> [j \in Nodes |-> 0], heard |-> 0, cursor |-> 0, probe |-> NoProbe]

On(i) == node[i].phase = "on"
Others(i, n) == {j \in Nodes \ {i} : Status(n.view[j]) # Left}
Having(i, n, statuses) == {j \in Nodes \ {i} : Status(n.view[j]) \in statuses}

Ping(i, j, at, for, n) == [type |-> "ping", from |-> i, to |-> j, at |-> at, for |-> for, news |-> n.view]
Ack(i, j, at, for, of, n) == [type |-> "ack", from |-> i, to |-> j, at |-> at, for |-> for, of |-> of, news |-> n.view]
Ask(i, j, at, target, n) == [type |-> "ask", from |-> i, to |-> j, at |-> at, target |-> target, news |-> n.view]
Tells(i, n) == {[type |-> "tell", from |-> i, to |-> j, news |-> n.view] : j \in Others(i, n)}

\* Node i becomes n, and sends ms.
Becomes(i, n, ms) ==
    /\ node' = [node EXCEPT ![i] = n]
    /\ messages' = messages \cup ms
    /\ UNCHANGED <<clock, disk, crashes>>

-----------------------------------------------------------------------------
\* Node i takes news.  If they accuse it, it contradicts with its next turn, and tells all others.

Accused(n, i, news) == Newer(news[i], n.view[i])

Learned(i, n, news) ==
    LET took == {j \in Nodes \ {i} : Newer(news[j], n.view[j])}
        own == IF Accused(n, i, news) THEN <<Life(news[i]), Turn(news[i]) + 1, Alive>> ELSE n.view[i]
    IN [n EXCEPT
        !.view = [j \in Nodes |-> IF j = i THEN own ELSE IF j \in took THEN news[j] ELSE @[j]],
        !.since = [j \in Nodes |-> IF j \notin took THEN @[j] ELSE IF Status(news[j]) = Suspect THEN clock[i] ELSE 0],
        !.probe = IF @.target \in took /\ Status(news[@.target]) = Alive THEN NoProbe ELSE @]

Contradiction(i, n, news) == IF Accused(n, i, news) THEN Tells(i, Learned(i, n, news)) ELSE {}

\* Node i looks at its clock.  If it was paused, the silence of others means nothing.
Paused(i) == clock[i] - node[i].heard > 1

Resumed(i) ==
    LET n == node[i]
        late == clock[i] - n.heard - 1
    IN IF ~Paused(i) THEN n
       ELSE [n EXCEPT !.probe = NoProbe,
                      !.since = [j \in Nodes |-> IF Status(n.view[j]) = Suspect THEN Min(@[j] + late, clock[i]) ELSE 0]]

-----------------------------------------------------------------------------
\* The next life of i is durable: it takes part.
\* Go: persist
Persist(i) ==
    /\ node[i].phase = "starting"
    /\ disk' = [disk EXCEPT ![i] = @ + 1]
    /\ node' = [node EXCEPT ![i] = [@ EXCEPT !.phase = "on", !.heard = clock[i], !.cursor = i]]
    /\ UNCHANGED <<clock, messages, crashes>>

\* The next probe.  Who has not answered the last one becomes suspect.  Dead members are called too.
\* Go: probe
Probe(i) ==
    /\ i \in Probing
    /\ On(i)
    /\ clock[i] > node[i].heard
    /\ LET n == Resumed(i)
           silent == n.probe.target
           accuses == silent # 0 /\ Status(n.view[silent]) = Alive
           accusing == IF ~accuses THEN n
                       ELSE [n EXCEPT !.view[silent] = With(@, Suspect), !.since[silent] = clock[i]]
           candidates == Having(i, accusing, {Alive, Suspect})
           target == IF candidates = {} THEN 0 ELSE After(n.cursor, candidates)
           called == Having(i, accusing, {Dead}) \cup ({target} \ {0})
       IN Becomes(i,
            [accusing EXCEPT !.heard = clock[i], !.cursor = IF target = 0 THEN @ ELSE target,
                !.probe = IF target = 0 THEN NoProbe ELSE [target |-> target, at |-> clock[i], asked |-> FALSE]],
            (IF accuses THEN Tells(i, accusing) ELSE {}) \cup {Ping(i, j, clock[i], 0, accusing) : j \in called})

\* Others are asked to probe who has not answered.
\* Go: askOthers
AskOthers(i) ==
    /\ i \in Probing
    /\ On(i)
    /\ Cardinality(Nodes) > 2
    /\ LET n == node[i] IN
       /\ n.probe.target # 0
       /\ ~n.probe.asked
       /\ Becomes(i, [n EXCEPT !.probe.asked = TRUE],
            {Ask(i, j, n.probe.at, n.probe.target, n) : j \in Having(i, n, {Alive}) \ {n.probe.target}})

\* Suspects that have not contradicted in time are taken for dead.
\* Go: judge
Judge(i) ==
    /\ i \in Probing
    /\ On(i)
    /\ LET n == Resumed(i)
           suspects == Having(i, n, {Suspect})
           over == {j \in suspects : clock[i] - n.since[j] >= Suspicion}
       IN /\ suspects # {}
          /\ Becomes(i, [n EXCEPT
                !.heard = IF Paused(i) THEN clock[i] ELSE @,
                !.view = [j \in Nodes |-> IF j \in over THEN With(@[j], Dead) ELSE @[j]],
                !.since = [j \in Nodes |-> IF j \in over THEN 0 ELSE @[j]]], {})

\* Go: handlePing
PingArrives(m) ==
    LET i == m.to
        n == Learned(i, node[i], m.news)
    IN /\ On(i)
       /\ Becomes(i, n, Contradiction(i, node[i], m.news) \cup {Ack(i, m.from, m.at, m.for, 0, n)})
HandlePing == \E m \in messages : m.type = "ping" /\ PingArrives(m)

\* Go: handleAck
AckArrives(m) ==
    LET i == m.to
        n == Learned(i, node[i], m.news)
        relays == m.for # 0
        answers == ~relays /\ n.probe.target # 0 /\ n.probe.target \in {m.from, m.of} /\ n.probe.at = m.at
    IN /\ On(i)
       /\ relays \/ answers \/ n # node[i]
       /\ Becomes(i, IF answers THEN [n EXCEPT !.probe = NoProbe] ELSE n,
            Contradiction(i, node[i], m.news) \cup IF relays THEN {Ack(i, m.for, m.at, 0, m.from, n)} ELSE {})
HandleAck == \E m \in messages : m.type = "ack" /\ AckArrives(m)

\* Go: handleAsk
AskArrives(m) ==
    LET i == m.to
        n == Learned(i, node[i], m.news)
    IN /\ On(i)
       /\ Becomes(i, n, Contradiction(i, node[i], m.news) \cup
            {Ping(i, m.target, m.at, m.from, n), Ack(i, m.from, m.at, 0, 0, n)})
HandleAsk == \E m \in messages : m.type = "ask" /\ AskArrives(m)

\* Go: handleTell
TellArrives(m) ==
    LET i == m.to
        n == Learned(i, node[i], m.news)
    IN /\ On(i)
       /\ n # node[i]
       /\ Becomes(i, n, Contradiction(i, node[i], m.news))
HandleTell == \E m \in messages : m.type = "tell" /\ TellArrives(m)

\* Node i says that it leaves, and takes no further part.
\* Go: leave
Leave(i) ==
    /\ i \in Leaving
    /\ On(i)
    /\ LET n == [node[i] EXCEPT !.view[i] = With(@, Left)]
       IN Becomes(i, [n EXCEPT !.phase = "left", !.since = [j \in Nodes |-> 0], !.probe = NoProbe], Tells(i, n))

-----------------------------------------------------------------------------
\* The environment.

\* Time passes for i.
Tick(i) ==
    /\ i \in Probing
    /\ clock[i] < Until
    /\ \A j \in Nodes : clock[i] + 1 - clock[j] <= Apart
    /\ clock' = [clock EXCEPT ![i] = @ + 1]
    /\ UNCHANGED <<disk, node, messages, crashes>>

\* A life that was not durable yet may or may not be in the storage.
Crash(i) ==
    /\ i \in Crashing
    /\ crashes < MaxCrashes
    /\ node[i] # Down
    /\ node' = [node EXCEPT ![i] = Down]
    /\ crashes' = crashes + 1
    /\ \/ UNCHANGED disk
       \/ node[i].phase = "starting" /\ disk' = [disk EXCEPT ![i] = @ + 1]
    /\ UNCHANGED <<clock, messages>>

\* Go: newNode
Recover(i) ==
    /\ node[i] = Down
    /\ node' = [node EXCEPT ![i] = Started(i, disk[i] + 1)]
    /\ UNCHANGED <<clock, disk, messages, crashes>>

-----------------------------------------------------------------------------
Init ==
    /\ clock = [i \in Nodes |-> 0]
    /\ disk = [i \in Nodes |-> 0]
    /\ node = [i \in Nodes |-> Started(i, 1)]
    /\ messages = {}
    /\ crashes = 0

\* TLC names an edge by the outermost action whose parameters are constants: so messages are found inside the actions.
Next ==
    \/ \E i \in Nodes : Persist(i)
    \/ \E i \in Nodes : Probe(i)
    \/ \E i \in Nodes : AskOthers(i)
    \/ \E i \in Nodes : Judge(i)
    \/ HandlePing
    \/ HandleAck
    \/ HandleAsk
    \/ HandleTell
    \/ \E i \in Nodes : Leave(i)
    \/ \E i \in Nodes : Tick(i)
    \/ \E i \in Nodes : Crash(i)
    \/ \E i \in Nodes : Recover(i)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(***************************************************************************)
(* What holds of Detector: types, invariants, and that each member, as     *)
(* each other one sees it, is a Member.                                    *)
(***************************************************************************)

Lives == 0..(MaxCrashes + 1)
Readings == 0..Until
IsMember(m) == Life(m) \in Lives /\ Turn(m) \in Nat /\ Status(m) \in {Alive, Suspect, Dead, Left}
IsView(v) == DOMAIN v = Nodes /\ \A j \in Nodes : IsMember(v[j])

TypeOK ==
    /\ clock \in [Nodes -> Readings]
    /\ disk \in [Nodes -> Lives]
    /\ \A i \in Nodes : node[i] = Down \/
         /\ node[i].phase \in {"starting", "on", "left"}
         /\ IsView(node[i].view)
         /\ node[i].since \in [Nodes -> Readings]
         /\ node[i].heard \in Readings
         /\ node[i].cursor \in {0} \cup Nodes
         /\ node[i].probe \in [target : ({0} \cup Nodes) \ {i}, at : Readings, asked : BOOLEAN]
    /\ \A m \in messages :
         /\ m.type \in {"ping", "ack", "ask", "tell"}
         /\ m.from \in Nodes /\ m.to \in Nodes \ {m.from}
         /\ IsView(m.news)
    /\ crashes \in 0..MaxCrashes

\* No message names a life of its sender that the sender may begin again after a crash.
LivesAreDurable == \A m \in messages : Life(m.news[m.from]) <= disk[m.from]

\* Nobody knows of an incarnation that the member has not begun.
NobodyIsAhead == \A i, j \in Nodes :
    i # j /\ node[i] # Down =>
        IF node[j] = Down THEN Life(node[i].view[j]) <= Max(disk[j], 1)
        ELSE Newer(node[i].view[j], node[j].view[j]) =>
                Life(node[i].view[j]) = Life(node[j].view[j]) /\ Turn(node[i].view[j]) = Turn(node[j].view[j])

\* Who is said to have left has said so itself.
OnlyMembersLeave == \A i, j \in Nodes :
    node[i] # Down /\ Status(node[i].view[j]) = Left =>
        node[j] = Down \/ node[j].phase = "left" \/ Life(node[j].view[j]) > Life(node[i].view[j])

\* A node that was paused does not begin to suspect others by its own timers.
PausesAccuseNobody == [][\A i \in Nodes :
    On(i) /\ Paused(i) /\ node'[i] # node[i] /\ node'[i].phase = "on" /\ node'[i].heard = clock[i] =>
        \A j \in Nodes : Status(node'[i].view[j]) = Suspect => Status(node[i].view[j]) = Suspect]_node

-----------------------------------------------------------------------------
\* Each member, as each other one sees it.  An observer that crashes loses what it knew.

Seen(i, j) == IF node[i] = Down THEN <<1, 0, Alive>> ELSE node[i].view[j]

AsSeen(i, j) == INSTANCE Member WITH life <- crashes, seen <- Seen(i, j)

RefinesMember ==
    /\ \A i, j \in Nodes : i # j => AsSeen(i, j)!Init
    /\ [][\A i, j \in Nodes : i # j => Seen(i, j)' = Seen(i, j) \/ AsSeen(i, j)!Next]_vars
=============================================================================
