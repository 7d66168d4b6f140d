//go:build proof

package decision

import "github.com/tenet-go/tenet/internal/proof"

// hasEnded reports whether the owner's goroutine had ended before the log was read.
func (e Evidence) hasEnded() bool { return e.IsOwn && e.HasBegun && !e.IsLive }

// isOrphan reports whether the log had no decision when the owner was done with it.
func (e Evidence) isOrphan() bool {
	return e.Entry == NoRecord && (e.Incarnation == Fenced || e.Incarnation == Open && e.hasEnded())
}

// isTrue is what evidence says, however old it is.
func (e Evidence) isTrue() {
	proof.Assert("the evidence has entries of the log", e.Entry <= AbortRecord && e.Incarnation <= Fenced)
	proof.Assert("a note is true", e.Note != HasDeputy || proof.Holds(`note = "deputy"`))
	proof.Assert("a note without a deputy is true", e.Note != Unchanged || proof.Holds(`note = "unchanged"`))
	proof.Assert("the log has had the abort record", e.Entry != AbortRecord || proof.Holds(`"abort" \in recorded`))
	if e.Entry == CommitRecord {
		proof.Assert("the log has had the commit record, with its note",
			proof.Holds(`"commit" \in recorded /\ (note = "deputy" => $1)`, e.Note == HasDeputy))
	}
	if e.IsOwn && e.Entry == NoRecord {
		proof.Assert("a remembered abort is the owner's", e.Remembered != Aborted || proof.Holds(`owner = "aborting"`))
		proof.Assert("a remembered commit without a record has ended", e.Remembered != Committed || proof.Holds(`HadCommit /\ AllCommitted`))
	}
	if e.isOrphan() {
		proof.Assert("the listed branches were seen after the log",
			proof.Holds(`orphaned /\ ($1 => 0 \in seen) /\ ($2 => 1 \in seen) /\ ($3 => seen # {})`, e.First.IsListed, e.Deputy.IsListed, e.IsListed))
	}
}

// RecoveryReads covers the moment at which a round reads the log. It has looked at its
// own process before, and has not scanned yet.
//
//proof:theorem
func RecoveryReads(e Evidence) {
	proof.Assume(noOperator, e.Entry != ForceRecord)
	proof.Assume("a round's `Evidence` has the log's entries at one moment, and only branches that were listed after it",
		isInLog(e.Entry, e.Incarnation) && !e.IsListed && !e.First.IsListed && !e.Deputy.IsListed)
	proof.Assume("the log has only true notes, and keeps the note of a deputy as long as the commit record", proof.Holds(
		`($1 => note = "deputy") /\ ($2 => note = "unchanged") /\ ($3 /\ note = "deputy" => $1)`,
		e.Note == HasDeputy, e.Note == Unchanged, e.Entry == CommitRecord))
	proof.Assume("a process remembers only the outcomes that its owners have reached", !e.IsOwn ||
		proof.Holds(`($1 => owner = "aborting") /\ ($2 => HadCommit)`, e.Remembered == Aborted, e.Remembered == Committed))
	proof.Assume("an owner leaves an open incarnation without a decision only when its process stops",
		!e.hasEnded() || e.Incarnation != Open || proof.Holds(`owner = "aborting" \/ HadCommit`))
	proof.Use("DecisionsAreRecorded", "RecordsOutlastCommits")
	if e.isOrphan() {
		proof.Rule(`FindOrphan`)
	}
	e.isTrue()
}

// RecoveryScans covers a resource that lists branch b.
//
//proof:theorem
func RecoveryScans(e Evidence, b int) {
	proof.Given(e.isTrue)
	proof.Assume(commitsAreFinal, proof.Holds(`$1 \in Branches \ committed`, b))
	if e.isOrphan() {
		proof.Rule(`See($1)`, b)
	}
	e.IsListed = true
	e.First.IsListed = e.First.IsListed || b == 0
	e.Deputy.IsListed = e.Deputy.IsListed || b == 1
	e.isTrue()
}

// RecoveryActs covers the action of a round: its record, and its call for branch b.
//
//proof:theorem
func RecoveryActs(e Evidence, b, branches int) {
	proof.Given(e.isTrue)
	proof.Assume("a commit record lists all branches, in the order of their owner", hasBranches(branches) && (e.Note != HasDeputy || branches > 1))
	isTrueVerdict(e.Verdict())
	switch e.Action() {
	case Wait:
	case LogAbort:
		isJustified(AbortRecord)
	case AbortBranches:
		tellAbort(b)
	default:
		if e.Entry == CommitRecord {
			e.Order(branches).commits()
		} else {
			tellCommit(0, branches, b)
		}
	}
}

// isTrueVerdict covers what an operator is told, also when the action is Wait.
func isTrueVerdict(v Verdict) {
	switch v {
	case AbortIsRecorded, AbortIsRemembered, NoBranchHasCommitted, NoChangeHasCommitted:
		proof.Assert("a transaction that is reported as aborting cannot commit",
			proof.Holds(`owner = "aborting" \/ "abort" \in recorded \/ IsAbortable`))
	case CommitIsForced, CommitAwaitsFirst, CommitAwaitsDeputy, CommitIsRecorded, CommitIsRemembered:
		proof.Assert("a transaction that is reported as committing has had a commit record", proof.Holds(`"commit" \in recorded`))
	default:
	}
}

// A round calls these methods in any order, and any number of times.
//
//proof:theorem
func evidenceIsOnlyRead(e Evidence, branches int) {
	before := e
	_ = e.IsDriven()
	_ = e.Verdict()
	_ = e.Action()
	_ = e.Order(branches)
	proof.Assert("inspecting evidence does not change it", e == before)
}

//proof:theorem
func evidenceStaysTrue(e Evidence) {
	proof.Given(e.isTrue)
	anyStep(noRule)
	e.isTrue()
}
