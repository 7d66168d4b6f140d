------------------------ MODULE MCRegisterInductive -------------------------
\* Checks that the invariants of RegisterProof.cfg are inductive at one small
\* size: it starts in every state that satisfies them.
EXTENDS RegisterProof

AnyState == TypeOK /\ VotesAreProposed /\ ProposalsGrow /\ NothingIsLost

FromAnywhere == (Init \/ AnyState) /\ [][NextOfRegister]_vars
=============================================================================
