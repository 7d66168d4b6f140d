------------------------------- MODULE BenOr -------------------------------
(***************************************************************************)
(* The nodes of package benor, with their disks. Sent messages stay in a   *)
(* set, so they may be lost, duplicated and reordered.                     *)
(***************************************************************************)
EXTENDS Naturals, FiniteSets

CONSTANTS Nodes,
          ProposeNo, ProposeYes, \* the nodes at which each value may be proposed
          Rounds,     \* votes of later rounds are not delivered
          Serial,     \* TRUE: nothing is delivered to a node while it writes
          Ring,       \* TRUE: a node receives only from itself and the next node
          MaxCrashes

VARIABLES up,
          vote,       \* the node's latest vote, in memory
          heard,      \* the nodes whose votes in that phase it has counted
          seen,       \* the values of these votes
          writing,    \* the vote that is being written, or None
          disk,       \* the latest durable vote
          messages,
          proposed,   \* history: the values that were proposed
          learned,    \* history: the decisions given to each application
          crashes

tally == <<heard, seen>>
vars == <<up, vote, tally, writing, disk, messages, proposed, learned, crashes>>

Values == {"no", "yes"}
Report == 1  Confirm == 3  Decided == 4
Vote(r, p, x) == [round |-> r, phase |-> p, value |-> x]
None == Vote(0, 0, "none")
IsQuorum(S) == 2 * Cardinality(S) > Cardinality(Nodes)
Before(a, b) == /\ a.phase # Decided
                /\ \/ b.phase = Decided \/ a.round < b.round
                   \/ a.round = b.round /\ a.phase < b.phase
NeedsCoin(n) == IsQuorum(heard[n])

Init ==
    /\ up = [n \in Nodes |-> TRUE]
    /\ vote = [n \in Nodes |-> None] /\ writing = vote /\ disk = vote
    /\ heard = [n \in Nodes |-> {}] /\ seen = heard /\ learned = heard
    /\ messages = {} /\ proposed = {} /\ crashes = 0

Tally(n, S, X) == heard' = [heard EXCEPT ![n] = S] /\ seen' = [seen EXCEPT ![n] = X]
Cast(n, v) == /\ vote' = [vote EXCEPT ![n] = v]
              /\ writing' = [writing EXCEPT ![n] = IF @ = None THEN v ELSE @]
Announce(n, v) ==
    /\ messages' = messages \cup {[from |-> n, to |-> k, vote |-> v] : k \in IF v = None THEN {} ELSE Nodes}
    /\ learned' = [learned EXCEPT ![n] = IF v.phase = Decided THEN @ \cup {v.value} ELSE @]
Arrives(m) == /\ up[m.to] /\ m.vote.round <= Rounds
              /\ Serial => writing[m.to] = None
              /\ Ring => m.from \in {m.to, (m.to % Cardinality(Nodes)) + 1}

\* Go: propose
Propose(n, v) ==
    /\ up[n] /\ vote[n] = None
    /\ n \in IF v = "yes" THEN ProposeYes ELSE ProposeNo
    /\ Cast(n, Vote(1, Report, v))
    /\ proposed' = proposed \cup {v}
    /\ UNCHANGED <<up, tally, disk, messages, learned, crashes>>

\* The vote that follows v after a quorum has voted with the values X.
Following(v, X) ==
    LET x == CHOOSE x \in X : X = {x} \/ x # "abstain" IN
    CASE X = {x} -> Vote(v.round, v.phase + 1, x)
      [] X # {x} /\ v.phase < Confirm -> Vote(v.round, v.phase + 1, "abstain")
      [] OTHER -> Vote(v.round + 1, Report, x)

\* Go: count
Count == \E m \in messages :
    LET n == m.to  S == heard[n] \cup {m.from}  X == seen[n] \cup {m.vote.value} IN
    /\ Arrives(m) /\ m.from \notin heard[n] /\ ~NeedsCoin(n)
    /\ m.vote.round = vote[n].round /\ m.vote.phase = vote[n].phase /\ m.vote.phase # Decided
    /\ IF IsQuorum(S) /\ ~(vote[n].phase = Confirm /\ X = {"abstain"})
       THEN Cast(n, Following(vote[n], X)) /\ Tally(n, {}, {})
       ELSE UNCHANGED <<vote, writing>> /\ Tally(n, S, X)
    /\ UNCHANGED <<up, disk, messages, proposed, learned, crashes>>

\* Go: flip
Flip(n, v) ==
    /\ NeedsCoin(n)
    /\ Cast(n, Vote(vote[n].round + 1, Report, v)) /\ Tally(n, {}, {})
    /\ UNCHANGED <<up, disk, messages, proposed, learned, crashes>>

\* Go: catchUp
CatchUp == \E m \in messages :
    /\ Arrives(m) /\ Before(vote[m.to], m.vote)
    /\ Cast(m.to, m.vote)
    /\ IF m.vote.phase = Decided THEN Tally(m.to, {}, {}) ELSE Tally(m.to, {m.from}, {m.vote.value})
    /\ UNCHANGED <<up, disk, messages, proposed, learned, crashes>>

\* Go: persist
Persist(n) ==
    /\ writing[n] # None
    /\ disk' = [disk EXCEPT ![n] = writing[n]]
    /\ Announce(n, writing[n])
    /\ writing' = [writing EXCEPT ![n] = IF @ = vote[n] THEN None ELSE vote[n]]
    /\ UNCHANGED <<up, vote, tally, proposed, crashes>>

\* The next two actions repeat messages that are in the set already.
\* Go: resend
Resend(n) == up[n] /\ writing[n] = None /\ vote[n].phase \in Report..Confirm /\ UNCHANGED vars

\* Go: repeatDecision
RepeatDecision == \E m \in messages :
    /\ Arrives(m) /\ m.from # m.to /\ m.vote.phase # Decided /\ disk[m.to].phase = Decided
    /\ UNCHANGED vars

\* The write in flight may or may not survive.
Crash(n) ==
    /\ up[n] /\ crashes < MaxCrashes
    /\ up' = [up EXCEPT ![n] = FALSE] /\ crashes' = crashes + 1
    /\ \E v \in {disk[n]} \cup ({writing[n]} \ {None}) : disk' = [disk EXCEPT ![n] = v]
    /\ vote' = [vote EXCEPT ![n] = None] /\ writing' = [writing EXCEPT ![n] = None]
    /\ Tally(n, {}, {})
    /\ UNCHANGED <<messages, proposed, learned>>

\* Go: Recover
Recover(n) ==
    /\ ~up[n] /\ up' = [up EXCEPT ![n] = TRUE]
    /\ vote' = [vote EXCEPT ![n] = disk[n]]
    /\ Announce(n, disk[n])
    /\ UNCHANGED <<tally, writing, disk, proposed, crashes>>

Next ==
    \/ \E n \in Nodes, v \in Values : Propose(n, v)
    \/ \E n \in Nodes, v \in Values : Flip(n, v)
    \/ Count
    \/ CatchUp
    \/ RepeatDecision
    \/ \E n \in Nodes : Persist(n)
    \/ \E n \in Nodes : Resend(n)
    \/ \E n \in Nodes : Crash(n)
    \/ \E n \in Nodes : Recover(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
Confirmers(r, v) == {m.from : m \in {k \in messages : k.vote = Vote(r, Confirm, v)}}
chosen == {v \in Values : \E r \in 1..Rounds : IsQuorum(Confirmers(r, v))}
Abstract == INSTANCE Consensus
RefinesConsensus == Abstract!Spec

DecisionsAreChosen == \A n \in Nodes : learned[n] \subseteq chosen
Validity == chosen \subseteq proposed

\* No node is stuck, without any fairness of timers. Whether a round decides
\* depends on the coins, and TLA+ has no probabilities.
FairSpec == /\ Spec /\ WF_vars(Count \/ CatchUp)
            /\ WF_vars(\E n \in Nodes : Persist(n) \/ Recover(n) \/ \E v \in Values : Flip(n, v))
Progress == messages # {} ~> \A n \in Nodes : learned[n] # {} \/ vote[n].round > Rounds
=============================================================================
