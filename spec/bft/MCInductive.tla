---------------------------- MODULE MCInductive -----------------------------
\* Checks that the invariants of Proof.cfg are inductive at one small size: it
\* starts in every state that satisfies them. A block can skip a view, but no
\* view has two blocks, and no node is faulty.
EXTENDS Proof

InFinalChain ==
    UNION {Chain(e[1], e[2]) : e \in {e \in Block : Finalized(e[1], e[2])}}

\* TypeOK and the invariants, in an order that TLC can enumerate: each invariant
\* follows the last variable that it reads.
AnyState ==
    /\ chain \in SUBSET (View \X Digest \X View \X Digest)
    /\ ChainsDescend /\ ChainsArePrefixes
    \* By ParentsExist.
    /\ parent \in SUBSET chain
    /\ ParentsExist /\ ChainsFollowParents
    /\ notarize \in [Node -> SUBSET Block]
    /\ OneVote /\ VotedExists /\ OneNotarized
    /\ nullify \in [Node -> SUBSET View]
    /\ ViewsAreJustified /\ NothingIsSkipped
    \* By FinalIsNotarized.
    /\ finalize \in [Node -> SUBSET {e \in Block : Notarized(e[1], e[2])}]
    /\ NotBoth /\ FinalizedIsAlone /\ FinalizedAreChained
    \* By LogsAreFinalized.
    /\ log \in [Node -> SUBSET InFinalChain]
    /\ LogsAreClosed /\ Agreement

FromAnywhere == (Init \/ AnyState) /\ [][Next]_vars
=============================================================================
