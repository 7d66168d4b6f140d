------------------------------ MODULE Recovery ------------------------------
(***************************************************************************)
(* Package twopc/coordinator: one transaction, its owner, and the          *)
(* processes that recover it. The resources cannot inquire, so recovery    *)
(* scans them. The owner may be fenced while it runs, and the log may be   *)
(* lost or replaced by an old copy.                                        *)
(***************************************************************************)
CONSTANTS
    Resources,
    First,      \* the resource that was enlisted first
    Recoverers, \* other nodes, or later incarnations of the owner's node
    Restoring   \* whether the log can be lost or restored

VARIABLES
    branch,    \* the state of each branch at its resource
    preparing, \* the resources with a prepare request in flight
    owner,     \* the step of the goroutine that drives the transaction
    result,    \* what Run has returned
    log,       \* the entries of the owner's incarnation and of the transaction
    copy,      \* a backup of the log
    restored,  \* whether the log was ever replaced
    survey     \* what each recoverer has read in its current round

vars == <<branch, preparing, owner, result, log, copy, restored, survey>>

Others == Resources \ {First}
Prepared == {r \in Resources : branch[r] = "prepared"}
Empty == [incarnation |-> "unknown", decision |-> "none"]
Idle == [log |-> Empty, scanned |-> {}, found |-> {}]

Init ==
    /\ branch = [r \in Resources |-> "absent"]
    /\ preparing = {First}
    /\ owner = "first"
    /\ result = "unknown"
    /\ log = [incarnation |-> "open", decision |-> "none"]
    /\ copy = Empty \* a lost directory, or a copy from before the incarnation
    /\ restored = FALSE
    /\ survey = [n \in Recoverers |-> Idle]

\* Commit and Abort do nothing unless the branch is prepared.
Finish(r, how) == r \in Prepared /\ branch' = [branch EXCEPT ![r] = how]

\* The log rejects a record that contradicts a decision (ledger.decide).
Decide(d) == log.decision = "none" /\ log' = [log EXCEPT !.decision = d]

\* A request may take effect after its abort, a scan, a crash or a restore.
Prepare(r) ==
    /\ r \in preparing
    /\ preparing' = preparing \ {r}
    /\ branch' = [branch EXCEPT ![r] = "prepared"]
    /\ UNCHANGED <<owner, result, log, copy, restored, survey>>

-----------------------------------------------------------------------------
\* The owner (commit.go). A vote may be stale: recovery may have aborted the branch.

Voted(r) == branch[r] # "absent"

PrepareOthers ==
    /\ owner = "first" /\ Voted(First)
    /\ owner' = "others"
    /\ preparing' = preparing \cup Others
    /\ UNCHANGED <<branch, result, log, copy, restored, survey>>

LogCommit ==
    /\ owner = "others" /\ \A r \in Resources : Voted(r)
    /\ log.incarnation = "open"
    /\ Decide("commit")
    /\ owner' = "committing"
    /\ UNCHANGED <<branch, preparing, result, copy, restored, survey>>

Commit(r) ==
    /\ owner = "committing" /\ (r = First \/ First \notin Prepared)
    /\ Finish(r, "committed")
    /\ UNCHANGED <<preparing, owner, result, log, copy, restored, survey>>

Acknowledge ==
    /\ owner = "committing" /\ First \notin Prepared
    /\ result' = "committed"
    /\ UNCHANGED <<branch, preparing, owner, log, copy, restored, survey>>

End ==
    /\ owner = "committing" /\ Prepared = {}
    /\ log' = [log EXCEPT !.decision = "none"]
    /\ UNCHANGED <<branch, preparing, owner, result, copy, restored, survey>>

\* After a no vote, a timeout, or a rejected commit record.
GiveUp ==
    /\ owner \in {"first", "others"}
    /\ owner' = IF owner = "first" THEN "aborting all" ELSE "aborting others"
    /\ result' = "aborted"
    /\ UNCHANGED <<branch, preparing, log, copy, restored, survey>>

LogAbort ==
    /\ owner = "aborting others"
    /\ log' = [log EXCEPT !.decision = "abort"]
    /\ owner' = "aborting all"
    /\ UNCHANGED <<branch, preparing, result, copy, restored, survey>>

Abort(r) ==
    /\ owner = "aborting all" \/ (owner = "aborting others" /\ r # First)
    /\ Finish(r, "aborted")
    /\ UNCHANGED <<preparing, owner, result, log, copy, restored, survey>>

-----------------------------------------------------------------------------
\* Recovery (survey.go). It acts on what it has read, however old that is.

\* A restart or a takeover. A crashed owner is one that takes no more steps.
Fence ==
    /\ log.incarnation = "open"
    /\ log' = [log EXCEPT !.incarnation = "fenced"]
    /\ UNCHANGED <<branch, preparing, owner, result, copy, restored, survey>>

\* A round that finds the incarnation open or unknown leaves the transaction alone.
ReadLog(n) ==
    /\ log.incarnation = "fenced"
    /\ survey' = [survey EXCEPT ![n] = [Idle EXCEPT !.log = log]]
    /\ UNCHANGED <<branch, preparing, owner, result, log, copy, restored>>

\* A resource that is down is not scanned.
Scan(n, r) ==
    /\ survey[n] # Idle /\ r \notin survey[n].scanned
    /\ survey' = [survey EXCEPT ![n].scanned = @ \cup {r}, ![n].found = @ \cup ({r} \cap Prepared)]
    /\ UNCHANGED <<branch, preparing, owner, result, log, copy, restored>>

LogOrphan(n) ==
    /\ survey[n].log.decision = "none" /\ First \in survey[n].found
    /\ Decide("abort")
    /\ UNCHANGED <<branch, preparing, owner, result, copy, restored, survey>>

RecoverAbort(n, r) ==
    /\ survey[n].log.decision = "abort" /\ r \in survey[n].found
    /\ Finish(r, "aborted")
    /\ UNCHANGED <<preparing, owner, result, log, copy, restored, survey>>

RecoverCommit(n, r) ==
    /\ survey[n].log.decision = "commit" /\ r \in survey[n].found
    /\ First \in survey[n].scanned
    /\ r = First \/ First \notin survey[n].found \cap Prepared
    /\ Finish(r, "committed")
    /\ UNCHANGED <<preparing, owner, result, log, copy, restored, survey>>

RecoverEnd(n) ==
    /\ survey[n].log.decision = "commit" /\ log.decision = "commit"
    /\ survey[n].scanned = Resources /\ survey[n].found = {}
    /\ log' = [log EXCEPT !.decision = "none"]
    /\ UNCHANGED <<branch, preparing, owner, result, copy, restored, survey>>

-----------------------------------------------------------------------------
Backup ==
    /\ Restoring
    /\ copy' = log
    /\ UNCHANGED <<branch, preparing, owner, result, log, restored, survey>>

\* The processes of the replaced log are gone, and so are their commit requests.
Restore ==
    /\ Restoring
    /\ log' = copy /\ restored' = TRUE
    /\ owner' = "gone"
    /\ survey' = [n \in Recoverers |-> Idle]
    /\ UNCHANGED <<branch, preparing, result, copy>>

Act(n) == LogOrphan(n) \/ RecoverEnd(n) \/ \E r \in Resources : Scan(n, r) \/ RecoverAbort(n, r) \/ RecoverCommit(n, r)

Rest ==
    \/ PrepareOthers \/ LogCommit \/ Acknowledge \/ End \/ GiveUp \/ LogAbort
    \/ \E r \in Resources : Prepare(r) \/ Commit(r) \/ Abort(r)
    \/ Fence \/ Backup \/ Restore

Next == Rest \/ \E n \in Recoverers : ReadLog(n) \/ Act(n)

Spec == Init /\ [][Next]_vars

\* Once the resources are up, each round runs to its end. The owner need not run.
Round(n) == Act(n) \/ (~ENABLED Act(n) /\ ReadLog(n))

FairSpec ==
    /\ Init /\ [][Rest \/ \E n \in Recoverers : Round(n)]_vars
    /\ WF_vars(Fence) /\ \A n \in Recoverers : WF_vars(Round(n))

-----------------------------------------------------------------------------
Some(state) == \E r \in Resources : branch[r] = state

AllOrNothing == Some("committed") => ~Some("aborted") /\ ~Some("absent")

ResultIsTrue ==
    /\ result = "committed" => ~Some("aborted")
    /\ result = "aborted" => ~Some("committed")

Unvouched ==
    /\ Prepared # {}
    /\ log.incarnation = "unknown" \/ (log.decision = "none" /\ First \notin Prepared)

OnlyRestoresNeedAnOperator == Unvouched => restored

LocksAreReleased == <>[](Prepared = {} /\ log.decision # "commit")
=============================================================================
