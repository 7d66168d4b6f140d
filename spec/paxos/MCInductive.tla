---------------------------- MODULE MCInductive -----------------------------
\* Checks that the invariants of Proof.cfg are inductive at one small size: it
\* starts in every state that satisfies them.
EXTENDS Proof

AnyState == TypeOK /\ VotesAreProposed /\ ProposalsAreSafe /\ Agreement

FromAnywhere == (Init \/ AnyState) /\ [][Next]_vars
=============================================================================
