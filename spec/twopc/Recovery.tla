------------------------------ MODULE Recovery ------------------------------
(***************************************************************************)
(* Package twopc/coordinator: one transaction, its owner, and the          *)
(* processes that recover it. The resources cannot inquire, so recovery    *)
(* scans them. The owner may be fenced while it runs, and the log may be   *)
(* lost or replaced by an old copy. A resource may switch over, fail over, *)
(* lose a branch, or forget one that has no changes.                       *)
(***************************************************************************)
CONSTANTS
    Resources,
    First,      \* the resource that was enlisted first
    Recoverers, \* other nodes, or later incarnations of the owner's node
    Restoring,  \* whether the log can be lost or restored
    Faults      \* a subset of {"switchover", "failover", "vanish", "forget"}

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
Empty == [incarnation |-> "unknown", decision |-> "none", deputy |-> FALSE]
Idle == [log |-> Empty, scanned |-> {}, found |-> {}]

\* With "forget", the first branch has no changes, and so it has a deputy (note.go).
HasDeputy == "forget" \in Faults
Deputy == CHOOSE r \in Others : TRUE
Leaders == IF HasDeputy THEN {First, Deputy} ELSE {First}
Changed == IF HasDeputy THEN Others ELSE Resources

\* The branches that must commit before r.
Before(r) == IF r = First THEN {} ELSE Leaders \ {r}

\* After a switchover, a connection can still lead to the former primary, which
\* lacks the branch. Its responses are discarded (list in sqltx/branch.go).
Servers == IF "switchover" \in Faults THEN {"primary", "former"} ELSE {"primary"}
Accepted == {s \in Servers : s = "primary"}
StateAt(s, r) == IF s = "primary" THEN branch[r] ELSE "absent"

\* Resource.Commit has returned nil, or the log has the note of the lost branch.
\* A "local" commit is not on the synchronous standby yet.
Confirmed(r) == \E s \in Accepted : StateAt(s, r) \notin {"prepared", "local", "lost"}

Init ==
    /\ branch = [r \in Resources |-> "absent"]
    /\ preparing = IF HasDeputy THEN {} ELSE {First}
    /\ owner = IF HasDeputy THEN "note" ELSE "first"
    /\ result = "unknown"
    /\ log = [Empty EXCEPT !.incarnation = "open"]
    /\ copy = Empty \* a lost directory, or a copy from before the incarnation
    /\ restored = FALSE
    /\ survey = [n \in Recoverers |-> Idle]

\* Commit and Abort do nothing unless the branch is prepared.
Finish(r, how) == r \in Prepared /\ branch' = [branch EXCEPT ![r] = how]

\* Commit finds out that a branch is lost. This assumes that the resource can tell.
CommitAt(r) ==
    \/ Finish(r, IF "failover" \in Faults THEN "local" ELSE "committed")
    \/ branch[r] = "lost" /\ branch' = [branch EXCEPT ![r] = "reported"]

\* The log rejects a record that contradicts a decision (ledger.decide).
Decide(d) == log.decision = "none" /\ log' = [log EXCEPT !.decision = d]

\* A request may take effect after its abort, a scan, a crash or a restore.
Prepare(r) ==
    /\ r \in preparing
    /\ preparing' = preparing \ {r}
    /\ branch' = [branch EXCEPT ![r] = "prepared"]
    /\ UNCHANGED <<owner, result, log, copy, restored, survey>>

-----------------------------------------------------------------------------
\* The resources.

Change(r, from, to) ==
    /\ branch[r] = from
    /\ branch' = [branch EXCEPT ![r] = to]
    /\ UNCHANGED <<preparing, owner, result, log, copy, restored, survey>>

Replicate(r) == Change(r, "local", "committed")

\* The promoted standby has the prepare, but not the commit.
Failover(r) == Change(r, "local", "prepared")

\* Someone else rolls the branch back.
Vanish(r) == "vanish" \in Faults /\ Change(r, "prepared", "lost")

\* The resource restarts.
Forget == HasDeputy /\ Change(First, "prepared", "forgotten")

-----------------------------------------------------------------------------
\* The owner (commit.go). A vote may be stale: recovery may have aborted the branch.

Voted(r) == branch[r] # "absent"

LogDeputy ==
    /\ owner = "note"
    /\ log' = [log EXCEPT !.deputy = TRUE]
    /\ owner' = "first"
    /\ preparing' = {First}
    /\ UNCHANGED <<branch, result, copy, restored, survey>>

PrepareDeputy ==
    /\ owner = "first" /\ HasDeputy /\ Voted(First)
    /\ owner' = "deputy"
    /\ preparing' = preparing \cup {Deputy}
    /\ UNCHANGED <<branch, result, log, copy, restored, survey>>

PrepareOthers ==
    /\ owner = IF HasDeputy THEN "deputy" ELSE "first"
    /\ \A r \in Leaders : Voted(r)
    /\ owner' = "others"
    /\ preparing' = preparing \cup (Resources \ Leaders)
    /\ UNCHANGED <<branch, result, log, copy, restored, survey>>

LogCommit ==
    /\ owner = "others" /\ \A r \in Resources : Voted(r)
    /\ log.incarnation = "open"
    /\ Decide("commit")
    /\ owner' = "committing"
    /\ UNCHANGED <<branch, preparing, result, copy, restored, survey>>

Commit(r) ==
    /\ owner = "committing" /\ \A q \in Before(r) : Confirmed(q)
    /\ CommitAt(r)
    /\ UNCHANGED <<preparing, owner, result, log, copy, restored, survey>>

Acknowledge ==
    /\ owner = "committing" /\ \A r \in Leaders : Confirmed(r)
    /\ result' = "committed"
    /\ UNCHANGED <<branch, preparing, owner, log, copy, restored, survey>>

End ==
    /\ owner = "committing" /\ \A r \in Resources : Confirmed(r)
    /\ log' = [log EXCEPT !.decision = "none"]
    /\ UNCHANGED <<branch, preparing, owner, result, copy, restored, survey>>

\* After a no vote, a timeout, or a rejected commit record.
GiveUp ==
    /\ owner \in {"first", "deputy", "others"}
    /\ owner' = IF owner = "first" THEN "aborting all" ELSE "aborting others"
    /\ result' = "aborted"
    /\ UNCHANGED <<branch, preparing, log, copy, restored, survey>>

LogAbort ==
    /\ owner = "aborting others"
    /\ log' = [log EXCEPT !.decision = "abort"]
    /\ owner' = "aborting all"
    /\ UNCHANGED <<branch, preparing, result, copy, restored, survey>>

Abort(r) ==
    /\ owner = "aborting all" \/ (owner = "aborting others" /\ r \notin Leaders)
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
    /\ \E s \in Accepted :
        LET listed == IF StateAt(s, r) = "prepared" THEN {r} ELSE {}
        IN survey' = [survey EXCEPT ![n].scanned = @ \cup {r}, ![n].found = @ \cup listed]
    /\ UNCHANGED <<branch, preparing, owner, result, log, copy, restored>>

\* The branches whose presence shows that no branch with changes has committed.
Evidence(l) == IF l.deputy THEN {First, Deputy} ELSE {First}

LogOrphan(n) ==
    /\ survey[n].log.decision = "none" /\ survey[n].found \cap Evidence(survey[n].log) # {}
    /\ Decide("abort")
    /\ UNCHANGED <<branch, preparing, owner, result, copy, restored, survey>>

RecoverAbort(n, r) ==
    /\ survey[n].log.decision = "abort" /\ r \in survey[n].found
    /\ Finish(r, "aborted")
    /\ UNCHANGED <<preparing, owner, result, log, copy, restored, survey>>

\* Recovery also commits the branches that no resource has listed (finish.go).
RecoverCommit(n, r) ==
    /\ survey[n].log.decision = "commit" /\ r \in survey[n].scanned
    /\ \A q \in Before(r) : Confirmed(q)
    /\ CommitAt(r)
    /\ UNCHANGED <<preparing, owner, result, log, copy, restored, survey>>

RecoverEnd(n) ==
    /\ survey[n].log.decision = "commit" /\ log.decision = "commit"
    /\ survey[n].scanned = Resources /\ \A r \in Resources : Confirmed(r)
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
    \/ LogDeputy \/ PrepareDeputy \/ PrepareOthers \/ LogCommit \/ Acknowledge \/ End \/ GiveUp \/ LogAbort
    \/ \E r \in Resources : Prepare(r) \/ Commit(r) \/ Abort(r)
    \/ Forget \/ \E r \in Resources : Replicate(r) \/ Failover(r) \/ Vanish(r)
    \/ Fence \/ Backup \/ Restore

Next == Rest \/ \E n \in Recoverers : ReadLog(n) \/ Act(n)

Spec == Init /\ [][Next]_vars

\* Once the resources are up, each round runs to its end. The owner need not run.
Round(n) == Act(n) \/ (~ENABLED Act(n) /\ ReadLog(n))

FairSpec ==
    /\ Init /\ [][Rest \/ \E n \in Recoverers : Round(n)]_vars
    /\ WF_vars(Fence) /\ \A n \in Recoverers : WF_vars(Round(n))

-----------------------------------------------------------------------------
Some(state) == \E r \in Changed : branch[r] = state

AllOrNothing == Some("committed") => ~Some("aborted") /\ ~Some("absent")

ResultIsTrue ==
    /\ result = "committed" => ~Some("aborted")
    /\ result = "aborted" => ~Some("committed")

AbortRecordIsTrue == log.decision = "abort" => ~Some("committed")

Unvouched ==
    /\ Prepared # {}
    /\ log.incarnation = "unknown" \/ (log.decision = "none" /\ Prepared \cap Evidence(log) = {})

OnlyRestoresNeedAnOperator == Unvouched => restored \/ Some("lost")

\* A commit record outlasts each loss that is not reported.
LossIsReported == Some("committed") /\ Some("lost") /\ ~restored => log.decision = "commit"

LocksAreReleased == <>[](Prepared = {} /\ log.decision # "commit")
=============================================================================
