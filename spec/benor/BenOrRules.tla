---------------------------- MODULE BenOrRules ----------------------------
(***************************************************************************)
(* The votes that a node may send in Ben-Or's consensus, for any nodes,    *)
(* quorums and rounds. A guard reads only votes that were sent, and stays  *)
(* true once it is. So the rules also cover a node that copies another     *)
(* node's vote, skips phases, repeats a vote or restarts.                  *)
(***************************************************************************)
EXTENDS Naturals
CONSTANTS Node, Quorum, Last
ASSUME Last \in Nat
ASSUME Quorum \subseteq SUBSET Node
ASSUME \A P, Q \in Quorum : P \cap Q # {}

Round == 1..Last
Phase == {"report", "echo", "confirm"}
Value == {"no", "yes"}
Choice == Value \cup {"abstain"}

VARIABLES proposed, votes, decisions
vars == <<proposed, votes, decisions>>

TypeOK == /\ proposed \subseteq Value
          /\ votes \subseteq Node \X Round \X Phase \X Choice
          /\ decisions \subseteq Round \X Value

Init == proposed = {} /\ votes = {} /\ decisions = {}

Some(r, p, x) == \E n \in Node : <<n, r, p, x>> \in votes
Voted(n, r, p) == \E x \in Choice : <<n, r, p, x>> \in votes
Unanimous(r, p, x) == \E Q \in Quorum : \A n \in Q : <<n, r, p, x>> \in votes
Complete(r, p) == \E Q \in Quorum : \A n \in Q : Voted(n, r, p)
Split(r, p) == \/ Some(r, p, "abstain")
               \/ Some(r, p, "no") /\ Some(r, p, "yes")
MayVote(n, r, p, x) == \A y \in Choice : <<n, r, p, y>> \in votes => y = x

Cast(n, r, p, x) == /\ MayVote(n, r, p, x)
                    /\ votes' = votes \cup {<<n, r, p, x>>}
                    /\ UNCHANGED <<proposed, decisions>>

Propose(v) == proposed' = proposed \cup {v} /\ UNCHANGED <<votes, decisions>>

Start(n, r, v) == r = 1 /\ v \in proposed /\ Cast(n, r, "report", v)

Echo(n, r, x) ==
    /\ IF x = "abstain" THEN Split(r, "report") ELSE Unanimous(r, "report", x)
    /\ Cast(n, r, "echo", x)

Confirm(n, r, x) ==
    /\ IF x = "abstain" THEN Split(r, "echo") /\ Complete(r, "echo")
                        ELSE Unanimous(r, "echo", x)
    /\ Cast(n, r, "confirm", x)

\* v is a value that was confirmed, or the result of a coin flip.
NextRound(n, r, v) ==
    /\ r < Last
    /\ Some(r, "confirm", v) \/ Unanimous(r, "confirm", "abstain")
    /\ Cast(n, r + 1, "report", v)

Decide(r, v) == /\ Unanimous(r, "confirm", v)
                /\ decisions' = decisions \cup {<<r, v>>}
                /\ UNCHANGED <<proposed, votes>>

Next ==
    \/ \E v \in Value : Propose(v) \/ \E r \in Round : Decide(r, v)
    \/ \E n \in Node, r \in Round :
        \/ \E v \in Value : Start(n, r, v) \/ NextRound(n, r, v)
        \/ \E x \in Choice : Echo(n, r, x) \/ Confirm(n, r, x)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
Agreement == \A <<r, v>> \in decisions, <<s, w>> \in decisions : v = w
Validity == \A <<r, v>> \in decisions : v \in proposed

\* Once a coin can be flipped in a round, at most one value can still be
\* confirmed in it. So a scheduler cannot choose that value to oppose the coin.
Viable(r, v) == \E Q \in Quorum : \A n \in Q : MayVote(n, r, "echo", v)
Binding == \A r \in Round :
    Unanimous(r, "confirm", "abstain") => ~(Viable(r, "no") /\ Viable(r, "yes"))
=============================================================================
