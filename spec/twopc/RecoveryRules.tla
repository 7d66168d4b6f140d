---------------------------- MODULE RecoveryRules ----------------------------
(***************************************************************************)
(* The rules of package twopc/coordinator for one transaction: what its    *)
(* owner, its log and any number of recovering processes may do.           *)
(*                                                                         *)
(* A process has no variables here. It acts on facts that stay true until  *)
(* the log is restored, and a restore ends all processes. A process that   *)
(* crashes takes no more steps. Requests may take effect at any later      *)
(* time, but not after a restore.                                          *)
(*                                                                         *)
(* RecoveryProof.cfg proves the properties at the end of this module. The  *)
(* Go code of twopc/coordinator/internal/decision is proved to follow the  *)
(* rules. Recovery.tla has the same protocol in more detail.               *)
(***************************************************************************)
EXTENDS Integers

CONSTANT Branches  \* 0 is the first branch; 1 is the deputy, if there is one

ASSUME Branches \subseteq Nat /\ 0 \in Branches

VARIABLES
    owner,        \* the goroutine that drives the transaction
    note,         \* what the owner has found out about changes
    result,       \* what Run has returned
    voted,        \* the branches whose Prepare has succeeded
    toldCommit,   \* the branches with a commit request
    toldAbort,
    committed,    \* where that request has taken effect, durably
    incarnation,  \* the log's entry for the owner's process
    decision,     \* the log's entry for the transaction
    copiedIncarnation, copiedDecision,  \* a backup of the log
    \* History since the last restore:
    recorded,     \* the decisions that the log has had
    orphaned,     \* the log has had no decision, when the owner was done with it
    seen          \* the branches that a resource has listed after that

ofOwner == <<owner, note, result>>
ofBranches == <<voted, toldCommit, toldAbort, committed>>
ofLog == <<incarnation, decision, recorded>>
ofCopy == <<copiedIncarnation, copiedDecision>>
ofScans == <<orphaned, seen>>
vars == <<ofOwner, ofBranches, ofLog, ofCopy, ofScans>>

Incarnations == {"unknown", "open", "fenced"}
Decisions == {"none", "commit", "abort"}
\* With "deputy", the first branch has no changes. With "unchanged", no branch has any.
Notes == {"none", "deputy", "unchanged"}

TypeOK ==
    /\ owner \in {"unborn", "preparing", "deciding", "aborting", "replaced"}
    /\ note \in Notes
    /\ result \in {"unknown", "committed", "aborted"}
    /\ voted \subseteq Branches
    /\ toldCommit \subseteq Branches
    /\ toldAbort \subseteq Branches
    /\ committed \subseteq Branches
    /\ incarnation \in Incarnations
    /\ decision \in Decisions
    /\ copiedIncarnation \in Incarnations
    /\ copiedDecision \in Decisions
    /\ recorded \subseteq Decisions
    /\ orphaned \in BOOLEAN
    /\ seen \subseteq Branches

Init ==
    /\ owner = "unborn" /\ note = "none" /\ result = "unknown"
    /\ voted = {} /\ toldCommit = {} /\ toldAbort = {} /\ committed = {}
    /\ incarnation = "unknown" /\ decision = "none" /\ recorded = {}
    /\ copiedIncarnation = "unknown" /\ copiedDecision = "none"
    /\ orphaned = FALSE /\ seen = {}

\* The leaders commit one at a time, before all other branches.
IsLeader(b) == b = 0 \/ (b = 1 /\ note = "deputy")

HasChanges(b) == note = "none" \/ (note = "deputy" /\ b # 0)

-----------------------------------------------------------------------------
\* The owner.

Open ==
    /\ owner = "unborn"
    /\ owner' = "preparing"
    /\ incarnation' = "open"
    /\ UNCHANGED <<note, result, ofBranches, decision, recorded, ofCopy, ofScans>>

Note(n) ==
    /\ owner \in {"preparing", "aborting"}
    /\ note = "none"
    /\ note' = n
    /\ UNCHANGED <<owner, result, ofBranches, ofLog, ofCopy, ofScans>>

Decide ==
    /\ owner = "preparing"
    /\ \A b \in Branches : b \in voted
    /\ owner' = "deciding"
    /\ UNCHANGED <<note, result, ofBranches, ofLog, ofCopy, ofScans>>

\* After a no vote, a timeout, or a commit record that the log has rejected for good.
GiveUp ==
    /\ owner = "preparing" \/ (owner = "deciding" /\ "commit" \notin recorded)
    /\ owner' = "aborting"
    /\ UNCHANGED <<note, result, ofBranches, ofLog, ofCopy, ofScans>>

ReportCommit ==
    /\ \A b \in Branches : IsLeader(b) => b \in committed
    /\ result' = "committed"
    /\ UNCHANGED <<owner, note, ofBranches, ofLog, ofCopy, ofScans>>

ReportAbort ==
    /\ owner = "aborting"
    /\ result' = "aborted"
    /\ UNCHANGED <<owner, note, ofBranches, ofLog, ofCopy, ofScans>>

-----------------------------------------------------------------------------
\* Requests to the resources, from the owner or from recovery.

TellCommit(b) ==
    /\ "commit" \in recorded
    /\ \A a \in Branches : a < b /\ IsLeader(a) => a \in committed
    /\ toldCommit' = toldCommit \cup {b}
    /\ UNCHANGED <<ofOwner, voted, toldAbort, committed, ofLog, ofCopy, ofScans>>

TellAbort(b) ==
    /\ owner = "aborting" \/ "abort" \in recorded
    /\ toldAbort' = toldAbort \cup {b}
    /\ UNCHANGED <<ofOwner, voted, toldCommit, committed, ofLog, ofCopy, ofScans>>

\* The resources.

Vote(b) ==
    /\ voted' = voted \cup {b}
    /\ UNCHANGED <<ofOwner, toldCommit, toldAbort, committed, ofLog, ofCopy, ofScans>>

Commit(b) ==
    /\ b \in toldCommit
    /\ committed' = committed \cup {b}
    /\ UNCHANGED <<ofOwner, voted, toldCommit, toldAbort, ofLog, ofCopy, ofScans>>

-----------------------------------------------------------------------------
\* Recovery reads the log first, and then scans the resources.

FindOrphan ==
    /\ decision = "none"
    /\ incarnation = "fenced" \/ owner = "aborting" \/ "commit" \in recorded
    /\ orphaned' = TRUE
    /\ UNCHANGED <<ofOwner, ofBranches, ofLog, ofCopy, seen>>

See(b) ==
    /\ orphaned
    /\ b \notin committed
    /\ seen' = seen \cup {b}
    /\ UNCHANGED <<ofOwner, ofBranches, ofLog, ofCopy, orphaned>>

\* A branch was seen that would have committed before any change did.
IsAbortable == \E b \in seen : IsLeader(b) \/ note = "unchanged"

-----------------------------------------------------------------------------
\* The log. A record may be applied late, and more than once.

Record(d) ==
    /\ decision' = d
    /\ recorded' = recorded \cup {d}
    /\ UNCHANGED <<ofOwner, ofBranches, incarnation, ofCopy, ofScans>>

LogCommit ==
    /\ owner = "deciding"
    /\ incarnation = "open"
    /\ Record("commit")

LogAbort ==
    /\ owner = "aborting" \/ IsAbortable
    /\ Record("abort")

\* An end record drops a commit record. An abort record may expire at any time.
Drop ==
    /\ decision = "commit" => \A b \in Branches : b \in committed
    /\ decision' = "none"
    /\ UNCHANGED <<ofOwner, ofBranches, incarnation, recorded, ofCopy, ofScans>>

\* A restart or a takeover fences an incarnation. Later the log forgets it.
Close(i) ==
    /\ incarnation # "unknown"
    /\ i # "open"
    /\ incarnation' = i
    /\ UNCHANGED <<ofOwner, ofBranches, decision, recorded, ofCopy, ofScans>>

Backup ==
    /\ copiedIncarnation' = incarnation
    /\ copiedDecision' = decision
    /\ UNCHANGED <<ofOwner, ofBranches, ofLog, ofScans>>

\* The processes of the replaced log are gone, and so are their commit requests.
Restore ==
    /\ owner' = "replaced"
    /\ toldCommit' = committed
    /\ incarnation' = copiedIncarnation
    /\ decision' = copiedDecision
    /\ recorded' = {copiedDecision}
    /\ orphaned' = FALSE
    /\ seen' = {}
    /\ UNCHANGED <<note, result, voted, toldAbort, committed, ofCopy>>

Next ==
    \/ Open \/ Decide \/ GiveUp \/ ReportCommit \/ ReportAbort
    \/ \E n \in Notes : Note(n)
    \/ \E b \in Branches : TellCommit(b) \/ TellAbort(b) \/ Vote(b) \/ Commit(b) \/ See(b)
    \/ FindOrphan \/ LogCommit \/ LogAbort \/ Drop \/ Backup \/ Restore
    \/ \E i \in Incarnations : Close(i)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
IsRestored == owner = "replaced"

\* No branch is told to abort while another is told to commit. After a restore, a
\* branch without changes may have committed before the others abort.
Atomicity == \A a \in toldAbort, b \in toldCommit : IsRestored /\ ~HasChanges(b)

CommitsAreVoted == \A b \in toldCommit, a \in Branches : a \in voted

ResultIsTrue ==
    /\ result = "aborted" => toldCommit = {}
    /\ result = "committed" =>
         /\ 0 \in committed
         /\ \A a \in toldAbort : IsRestored /\ \A b \in Branches : ~HasChanges(b)

\* So recovery can finish the commit.
CommitRecordStays == \A b \in toldCommit, a \in Branches :
    IsRestored \/ decision = "commit" \/ a \in committed
=============================================================================
