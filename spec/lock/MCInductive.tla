---------------------------- MODULE MCInductive -----------------------------
\* Checks that the invariants of Proof.cfg are inductive at one small size: it
\* starts in every state that satisfies them.
EXTENDS Proof

\* TypeOK and the invariants, in an order that TLC can enumerate: each invariant
\* follows the last variable that it reads.
AnyState ==
    /\ issued \in SUBSET Grant
    /\ resource \in [Grant -> Resource \cup {None}]
    /\ held \in SUBSET Grant
    /\ shared \in SUBSET Grant
    /\ admitted \in SUBSET Grant
    /\ running \in SUBSET Grant
    /\ earlier \in SUBSET (Grant \X Grant)
    /\ OnlyIssued /\ ExclusiveGrants /\ MutualExclusion /\ NoLateWrite
    /\ token \in [Grant -> Token]
    /\ HolderIsLatest /\ TokensDiffer /\ RunningIsLatest /\ TokensGrow
    /\ last \in Token
    /\ CounterIsAhead
    /\ highest \in [Resource -> Token]
    /\ GuardRemembers

FromAnywhere == (Init \/ AnyState) /\ [][Next]_vars
=============================================================================
