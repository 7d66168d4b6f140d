---------------------------- MODULE MCInductive -----------------------------
\* Checks that the invariants of Proof.cfg are inductive at one small size: it
\* starts in every state that satisfies them.
EXTENDS Proof

ASSUME Last = 2

With(V) == INSTANCE Proof WITH votes <- V

\* The sets of votes in round r that satisfy OneVote.
SingleVotes(r) == UNION {
    {{<<k[1], r, k[2], f[k]>> : k \in S} : f \in [S -> Choice]} :
    S \in SUBSET (Node \X Phase)}

\* These lemmas are about each round alone.
InRound(r) == {V \in SingleVotes(r) :
    With(V)!Echoed /\ With(V)!Confirmed /\ With(V)!Abstained}

\* TypeOK and the invariants, in an order that TLC can enumerate: each invariant
\* follows the last variable that it reads.
AnyState ==
    /\ votes \in {V \cup W : V \in InRound(1), W \in InRound(2)}
    /\ Locked /\ OneEcho /\ Binding
    /\ proposed \in SUBSET Value
    /\ Proposed
    /\ decisions \in SUBSET (Round \X Value)
    /\ Decided /\ NotExcluded /\ Agreement /\ Validity

FromAnywhere == (Init \/ AnyState) /\ [][Next]_vars
=============================================================================
