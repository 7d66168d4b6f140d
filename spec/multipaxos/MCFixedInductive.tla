-------------------------- MODULE MCFixedInductive --------------------------
\* Checks that the invariants of FixedProof.cfg are inductive at one small size:
\* it starts in every state that satisfies them.
EXTENDS FixedProof

\* Only TypeOK reads waived. It would multiply the states by 256, so the model
\* ignores it, and does not check its type.
WithoutWaived == <<promised, votes, proposal, reached, decisions>>

\* TypeOK and the invariants, in an order that TLC can enumerate: each invariant
\* follows the last variable that it reads.
AnyState ==
    /\ waived = {}
    /\ reached \in [Ballot -> Slot]
    /\ ReachedGrows
    /\ proposal \in [Ballot -> [Slot -> Value]]
    /\ votes \in SUBSET (Node \X Ballot \X Slot)
    /\ ReachedIsDecided
    \* By DecisionHasQuorum.
    /\ decisions \in SUBSET ((Slot \ {0}) \X (Value \ {0}))
    /\ DecisionHasQuorum /\ DecisionsStand /\ Agreement
    /\ promised \in [Node -> Ballot]
    /\ ProposalIsSafe

FromAnywhere == (Init \/ AnyState) /\ [][Next]_vars
=============================================================================
