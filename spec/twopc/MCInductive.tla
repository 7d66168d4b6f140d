---------------------------- MODULE MCInductive -----------------------------
\* Checks that the invariants of Proof.cfg are inductive at one small size: it
\* starts in every state that satisfies them.
EXTENDS Proof

\* By CommitsAreDecided and AbortsAreFinal, only one outcome of a transaction
\* appears anywhere but in the coordinator's messages.
Excluded(t) == IF t \in decided THEN "aborted" ELSE "committed"
Possible(S) == {e \in Tx \X S : e[2] # Excluded(e[1])}

\* TypeOK and the invariants, in an order that TLC can enumerate: each invariant
\* follows the last variable that it reads.
AnyState ==
    /\ decided \in SUBSET Tx
    /\ enlisted \in SUBSET (Participant \X Tx \X Mode)
    /\ replies \in SUBSET (Participant \X Tx \X {"yes", "read-only", "ack"})
    /\ applied \in SUBSET
           {<<p, e[1], e[2]>> : p \in Participant, e \in Possible(Outcome)}
    /\ branch \in [Participant -> SUBSET Possible(State)]
    \* By Branches, no mode is on a disk.
    /\ unsynced \in [Participant -> SUBSET Possible(Record)]
    /\ stored \in [Participant -> SUBSET Possible(Record)]
    /\ Branches
    /\ begun \in SUBSET (Coordinator \X Tx)
    /\ DecidedWasBegun
    /\ open \in [Coordinator -> SUBSET Tx]
    /\ pending \in [Coordinator -> SUBSET (Tx \X {"commit", "end"})]
    \* By CommitsAreDecided.
    /\ commits \in [Coordinator -> SUBSET decided]
    /\ OneCoordinator /\ DecisionIsKept /\ PromiseIsKept
    /\ closed \in SUBSET Tx
    /\ Unanimity
    /\ outcomes \in [Coordinator -> SUBSET Possible(Outcome)]
    /\ answered \in SUBSET Possible(Outcome)
    /\ AbortsAreFinal /\ Atomicity /\ Durability
    /\ decisions \in SUBSET (Tx \X Outcome)
    /\ CommitsAreDecided /\ PresumptionIsHarmless

FromAnywhere == (Init \/ AnyState) /\ [][Next]_vars
=============================================================================
