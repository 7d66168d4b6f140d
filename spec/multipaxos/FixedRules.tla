----------------------------- MODULE FixedRules -----------------------------
(***************************************************************************)
(* The rules of Multi-Paxos with fixed members and flexible quorums. The   *)
(* Go code of package multipaxos is proved to follow them.                 *)
(*                                                                         *)
(* As in MultiPaxosRules, a promise or a vote takes effect when it is      *)
(* synced. Unlike there, messages, logs and a node's memory are no         *)
(* variables: the proof of the code says what they mean. So a crash, a     *)
(* compaction and a snapshot are no steps. FixedProof.tla proves Agreement.*)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS
    Node, Ballot, Slot,
    Value,              \* commands and no-ops; 0 stands for "none"
    Phase1, Phase2      \* the quorums of each phase

ASSUME Ballot \subseteq Nat /\ Slot \subseteq Nat /\ Value \subseteq Nat
ASSUME 0 \in Ballot /\ 0 \in Slot /\ 0 \in Value
ASSUME Phase1 \subseteq SUBSET Node /\ Phase2 \subseteq SUBSET Node
ASSUME \A P \in Phase1, Q \in Phase2 : P \cap Q # {}

VARIABLES
    promised,   \* promised[n]: node n votes in no lower ballot
    votes,      \* <<n, b, s>>: node n has voted in ballot b for slot s
    proposal,   \* proposal[b][s]: the value of ballot b for slot s, or 0
    reached,    \* reached[b]: the slots up to this are decided in b or earlier
    decisions,  \* <<s, v>>: nodes may apply v in slot s
    waived      \* history, <<b, n, s>>: b needs no more reports of n for slot s

vars == <<promised, votes, proposal, reached, decisions, waived>>

TypeOK ==
    /\ promised \in [Node -> Ballot]
    /\ votes \subseteq Node \X Ballot \X Slot
    /\ proposal \in [Ballot -> [Slot -> Value]]
    /\ reached \in [Ballot -> Slot]
    /\ decisions \subseteq Slot \X Value
    /\ waived \subseteq Ballot \X Node \X Slot

Init ==
    /\ promised = [n \in Node |-> 0]
    /\ votes = {}
    /\ proposal = [b \in Ballot |-> [s \in Slot |-> 0]]
    /\ reached = [b \in Ballot |-> 0]
    /\ decisions = {}
    /\ waived = {}

\* Phase 1a: ballot b asks node n for its votes after slot i. A long report
\* takes several requests, and a response does not say which one it answers.
Prepare(b, n, i) ==
    /\ waived' = waived \cup ({b} \X {n} \X {s \in Slot : s <= i})
    /\ UNCHANGED <<promised, votes, proposal, reached, decisions>>

\* Phase 1b: the promise of ballot b reaches the disk of node n.
Promise(n, b) ==
    /\ b > promised[n]
    /\ promised' = [promised EXCEPT ![n] = b]
    /\ UNCHANGED <<votes, proposal, reached, decisions, waived>>

\* For each vote of node n for slot s below ballot b, the ballot of that vote or
\* a later one has proposed v. That is so if v has the highest reported vote.
Allows(n, b, s, v) == \A c \in Ballot :
    c < b /\ <<n, c, s>> \in votes => \E d \in Ballot : c <= d /\ proposal[d][s] = v

\* Phase 2a: ballot b proposes a value that phase 1 allows, or repeats a decided
\* one for followers that lack it.
Propose(b, s, v) ==
    /\ proposal[b][s] = 0
    /\ \/ \E Q \in Phase1 : \A n \in Q : promised[n] >= b /\ Allows(n, b, s, v)
       \/ s <= reached[b] /\ <<s, v>> \in decisions
    /\ proposal' = [proposal EXCEPT ![b][s] = v]
    /\ UNCHANGED <<promised, votes, reached, decisions, waived>>

\* Phase 2b: votes for the slots from i to j reach the disk of node n.
Vote(n, b, i, j) ==
    /\ b >= promised[n]
    /\ votes' = votes \cup ({n} \X {b} \X {s \in Slot : i <= s /\ s <= j})
    /\ UNCHANGED <<promised, proposal, reached, decisions, waived>>

Voted(Q, b, s) == \A n \in Q : <<n, b, s>> \in votes

\* The leader of b decides the slots up to i that are not decided yet.
Decide(b, i) ==
    /\ \A s \in Slot : reached[b] < s /\ s <= i =>
         proposal[b][s] # 0 /\ \E Q \in Phase2 : Voted(Q, b, s)
    /\ reached' = [c \in Ballot |-> IF b <= c /\ reached[c] < i THEN i ELSE reached[c]]
    /\ decisions' = decisions \cup
         {<<s, v>> \in Slot \X Value : reached[b] < s /\ s <= i /\ v = proposal[b][s]}
    /\ UNCHANGED <<promised, votes, proposal, waived>>

Next ==
    \/ \E b \in Ballot, n \in Node, i \in Slot : Prepare(b, n, i)
    \/ \E n \in Node, b \in Ballot : Promise(n, b)
    \/ \E b \in Ballot, s \in Slot, v \in Value : Propose(b, s, v)
    \/ \E n \in Node, b \in Ballot, i, j \in Slot : Vote(n, b, i, j)
    \/ \E b \in Ballot, i \in Slot : Decide(b, i)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* No two nodes ever apply different values in one slot.
Agreement == \A <<s, v>> \in decisions, <<t, w>> \in decisions : s = t => v = w
=============================================================================
