---------------------------- MODULE RecoveryProof ----------------------------
(* The safety of RecoveryRules, for any number of branches:                   *)
(*                                                                            *)
(*     tenet spec prove spec/twopc/RecoveryProof.cfg                          *)
EXTENDS RecoveryRules

HadCommit == "commit" \in recorded

AllCommitted == \A b \in Branches : b \in committed

\* The log accepts no commit record any more.
IsClosed == owner \in {"aborting", "replaced"} \/ (owner # "unborn" /\ incarnation # "open")

BeginsEmpty == owner = "unborn" => incarnation = "unknown"

DecisionsAreRecorded ==
    /\ decision # "none" => decision \in recorded
    /\ copiedDecision = "commit" => HadCommit

CommitsAreDecided == HadCommit => owner \in {"deciding", "replaced"}

DecisionsAreVoted ==
    owner = "deciding" \/ HadCommit \/ toldCommit # {} => \A b \in Branches : b \in voted

\* Without a commit record, a request is one that has taken effect before a restore.
RequestsAreRecorded ==
    /\ committed \subseteq toldCommit
    /\ \A b \in toldCommit : HadCommit \/ (IsRestored /\ b \in committed)

LeadersGoFirst == \A b \in toldCommit, a \in Branches : a < b /\ IsLeader(a) => a \in committed

RecordsOutlastCommits == HadCommit => decision = "commit" \/ AllCommitted

OrphansAreFinished == orphaned => IF HadCommit THEN AllCommitted ELSE IsClosed

SeenIsUncommitted == \A b \in seen : ~HadCommit /\ IsClosed /\ b \notin committed

SuccessIsCommitted == result = "committed" => \A b \in Branches : IsLeader(b) => b \in committed

FailureIsFinal == result = "aborted" => owner \in {"aborting", "replaced"} /\ ~HadCommit /\ toldCommit = {}

AbortsAreJustified == "abort" \in recorded => owner \in {"aborting", "replaced"} \/ IsAbortable

\* Once an abort has begun, a branch that commits is one without changes, and the
\* leaders have not all committed unless no branch has changes.
AbortsAreSafe ==
    "abort" \in recorded \/ copiedDecision = "abort" \/ toldAbort # {} =>
        /\ ~HadCommit /\ IsClosed
        /\ \A b \in toldCommit : ~HasChanges(b)
        /\ toldCommit = {} \/ note = "unchanged" \/ \E b \in Branches : IsLeader(b) /\ b \notin committed

THEOREM RequestsAreRecorded /\ AbortsAreSafe => Atomicity
THEOREM DecisionsAreVoted => CommitsAreVoted
THEOREM RequestsAreRecorded /\ AbortsAreSafe /\ SuccessIsCommitted /\ FailureIsFinal => ResultIsTrue
THEOREM RequestsAreRecorded /\ RecordsOutlastCommits => CommitRecordStays
=============================================================================
