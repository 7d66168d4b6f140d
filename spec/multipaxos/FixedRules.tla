----------------------------- MODULE FixedRules -----------------------------
(***************************************************************************)
(* Multi-Paxos with a fixed set of nodes, as in section 3 of Lamport's     *)
(* "Paxos Made Simple". Read ../paxos/Paxos.tla before this module.        *)
(*                                                                         *)
(* The nodes agree on a log, with one instance of Paxos for each slot.     *)
(* Each ballot has one leader. A promise covers all slots, so a leader     *)
(* runs phase 1 once, and then needs only phase 2 for each command.        *)
(*                                                                         *)
(* There are no messages. A node acts on the state of another node, as if  *)
(* it had received a message about that state:                             *)
(*                                                                         *)
(*     promise (1b)            Promise sets promised[n]                    *)
(*     accept request (2a)     Propose sets proposal[b][s]                 *)
(*     accepted (2b)           Vote adds to votes                          *)
(*     commit                  Decide adds to decisions                    *)
(*                                                                         *)
(* A delayed message is a step that is taken late, and a lost message is a *)
(* step that is never taken. A crash needs no step: a promise or a vote    *)
(* counts only once it is on disk, so a crash does not undo it.            *)
(*                                                                         *)
(* FixedRules.cfg is a small model, and README.md lists mistakes to try on *)
(* it. FixedProof.tla proves Agreement for any size, and the Go code of    *)
(* package multipaxos is proved to follow these rules. MultiPaxosRules     *)
(* adds messages, crashes, compaction and changes of membership.           *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS
    Node,
    Ballot,     \* numbers; 0 stands for "no ballot"
    Slot,       \* positions in the log, from 1; 0 stands for "no slot"
    Value,      \* commands and no-ops, as numbers; 0 stands for "no value"
    Phase1,     \* the quorums whose promises allow a leader to propose
    Phase2      \* the quorums whose votes decide a slot

ASSUME Ballot \subseteq Nat /\ Slot \subseteq Nat /\ Value \subseteq Nat
ASSUME 0 \in Ballot /\ 0 \in Slot /\ 0 \in Value
ASSUME Phase1 \subseteq SUBSET Node /\ Phase2 \subseteq SUBSET Node
\* The paper uses majorities in both phases. It is enough that each quorum of
\* phase 1 intersects each quorum of phase 2.
ASSUME \A P \in Phase1, Q \in Phase2 : P \cap Q # {}

VARIABLES
    promised,   \* promised[n]: the highest ballot that node n has promised
    votes,      \* has <<n, b, s>> if node n has voted in ballot b for slot s.
                \* That is a vote for the value proposal[b][s].
    proposal,   \* proposal[b][s]: the value that ballot b proposes for slot s
    reached,    \* reached[b]: the commit index of ballot b. The slots up to it
                \* were decided by the leader of b, or of a lower ballot.
    decisions,  \* has <<s, v>> if nodes may apply the value v in slot s
    waived      \* only for the proof of the Go code: see Prepare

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

-----------------------------------------------------------------------------
\* Phase 1b: node n promises never again to vote in a ballot below b, for any
\* slot. In the paper, the promise also reports the node's votes. Its votes
\* below b cannot change from now on, so Propose reads them directly.
Promise(n, b) ==
    /\ b > promised[n]
    /\ promised' = [promised EXCEPT ![n] = b]
    /\ UNCHANGED <<votes, proposal, reached, decisions, waived>>

\* The paper's rule P2c, "take the value of the highest reported vote", stated
\* for one node at a time. Node n allows ballot b to propose v for slot s if v
\* is at least as recent as each vote of n for s below b. That is, if n voted in
\* ballot c, then v was proposed in c, or in a higher ballot d.
\*
\* For example, n1 has voted for 10 in ballot 1, and n2 for 20 in ballot 2. Then
\* n1 allows ballot 3 to propose 10 or 20, and n2 allows only 20. So together
\* they allow only 20, the value of the highest vote.
Allows(n, b, s, v) == \A c \in Ballot :
    (c < b /\ <<n, c, s>> \in votes) =>
        \E d \in Ballot :
            /\ c <= d
            /\ proposal[d][s] = v

\* Phase 2a: the leader of ballot b asks the nodes to vote for v in slot s. It
\* does so only once for each slot. A quorum Q must have promised b or a higher
\* ballot, and the votes of each member must allow v.
\*
\* A value that is already decided needs no quorum. The leader repeats such a
\* value for followers that lack it.
Propose(b, s, v) ==
    /\ proposal[b][s] = 0
    /\ \/ \E Q \in Phase1 : \A n \in Q :
            /\ promised[n] >= b
            /\ Allows(n, b, s, v)
       \/ s <= reached[b] /\ <<s, v>> \in decisions
    /\ proposal' = [proposal EXCEPT ![b][s] = v]
    /\ UNCHANGED <<promised, votes, reached, decisions, waived>>

\* Phase 2b: node n votes in ballot b for the batch of slots from i to j, unless
\* it has promised a higher ballot.
\*
\* A real node does two more things, which Agreement does not need here. It
\* waits for the proposal; here, Decide checks that there is one. It also
\* promises b, so that no vote of a lower ballot overwrites this one in its log;
\* here, the set votes keeps every vote.
Vote(n, b, i, j) ==
    /\ b >= promised[n]
    /\ votes' = votes \cup ({n} \X {b} \X {s \in Slot : i <= s /\ s <= j})
    /\ UNCHANGED <<promised, proposal, reached, decisions, waived>>

\* All members of Q have voted for slot s in the same ballot b.
Voted(Q, b, s) == \A n \in Q : <<n, b, s>> \in votes

\* The leader of ballot b advances its commit index to i. Each slot that it
\* passes needs a proposal, and the votes of a quorum. The values of these
\* proposals are then decided.
\*
\* The step also raises reached for all higher ballots, so that their leaders
\* need not decide these slots again. The leader of a lower ballot has not heard
\* of the decision, and may still decide the same slots.
Decide(b, i) ==
    /\ \A s \in Slot : (reached[b] < s /\ s <= i) =>
         /\ proposal[b][s] # 0
         /\ \E Q \in Phase2 : Voted(Q, b, s)
    /\ reached' = [c \in Ballot |->
         IF b <= c /\ reached[c] < i THEN i ELSE reached[c]]
    /\ decisions' = decisions \cup
         {<<s, v>> \in Slot \X Value :
            reached[b] < s /\ s <= i /\ v = proposal[b][s]}
    /\ UNCHANGED <<promised, votes, proposal, waived>>

\* Phase 1a: the leader of ballot b asks node n for a promise, and for its votes
\* after slot i. No other rule depends on this one, so you can skip it.
\*
\* In the Go code, a long report of votes takes several requests. The proof of
\* that code has to know which slots a response may leave out. So waived has
\* <<b, n, s>> once ballot b no longer asks node n about slot s.
Prepare(b, n, i) ==
    /\ waived' = waived \cup ({b} \X {n} \X {s \in Slot : s <= i})
    /\ UNCHANGED <<promised, votes, proposal, reached, decisions>>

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

-----------------------------------------------------------------------------
\* A small model, for FixedRules.cfg. Spec has too many states even with three
\* nodes, so this model takes only some of its steps. Each action below is a
\* rule from above with further conditions. So every behavior of SmallSpec is a
\* behavior of Spec, and a change to a rule changes the model too.

\* The two nodes that receive the messages of the leader of ballot b.
Audience(b) ==
    CASE b = 1 -> {"n1", "n2"}
      [] b = 2 -> {"n2", "n3"}
      [] b = 3 -> {"n1", "n3"}

NodePromises(n, b) ==
    /\ n \in Audience(b)
    /\ Promise(n, b)

\* A leader proposes in the order of the slots. The leader of ballot 3 uses only
\* slot 1.
LeaderProposes(b, s, v) ==
    /\ s > 1 => b < 3 /\ proposal[b][s - 1] # 0
    /\ Propose(b, s, v)

\* A node votes for one slot at a time, and only for a proposal.
NodeVotes(n, b, s) ==
    /\ n \in Audience(b)
    /\ proposal[b][s] # 0
    /\ Vote(n, b, s, s)

\* A leader only advances its commit index.
LeaderDecides(b, i) ==
    /\ i > reached[b]
    /\ Decide(b, i)

SmallNext == \E b \in Ballot \ {0} :
    \/ \E n \in Node : NodePromises(n, b)
    \/ \E s \in Slot \ {0}, v \in Value \ {0} : LeaderProposes(b, s, v)
    \/ \E n \in Node, s \in Slot \ {0} : NodeVotes(n, b, s)
    \/ \E i \in Slot : LeaderDecides(b, i)

SmallSpec == Init /\ [][SmallNext]_vars
=============================================================================
