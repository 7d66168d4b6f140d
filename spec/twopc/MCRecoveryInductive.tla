------------------------ MODULE MCRecoveryInductive -------------------------
\* Checks that the invariants of RecoveryProof.cfg are inductive at one small
\* size: it starts in every state that satisfies them.
EXTENDS RecoveryProof

\* TypeOK and the invariants, in an order that TLC can enumerate: each invariant
\* follows the last variable that it reads.
AnyState ==
    /\ owner \in {"unborn", "preparing", "deciding", "aborting", "replaced"}
    /\ incarnation \in Incarnations
    /\ recorded \in SUBSET Decisions
    /\ decision \in Decisions
    /\ copiedDecision \in Decisions
    /\ BeginsEmpty /\ CommitsAreDecided /\ DecisionsAreRecorded
    /\ toldCommit \in SUBSET Branches
    /\ committed \in SUBSET Branches
    /\ RequestsAreRecorded /\ RecordsOutlastCommits /\ CommitRecordStays
    /\ note \in Notes
    /\ toldAbort \in SUBSET Branches
    /\ LeadersGoFirst /\ AbortsAreSafe /\ Atomicity
    /\ seen \in SUBSET Branches
    /\ SeenIsUncommitted /\ AbortsAreJustified
    /\ result \in {"unknown", "committed", "aborted"}
    /\ SuccessIsCommitted /\ FailureIsFinal /\ ResultIsTrue
    /\ voted \in SUBSET Branches
    /\ DecisionsAreVoted /\ CommitsAreVoted
    /\ orphaned \in BOOLEAN
    /\ OrphansAreFinished
    /\ copiedIncarnation \in Incarnations

FromAnywhere == (Init \/ AnyState) /\ [][Next]_vars
=============================================================================
