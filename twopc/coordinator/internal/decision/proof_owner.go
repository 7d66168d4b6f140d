//go:build proof

package decision

import "github.com/tenet-go/tenet/internal/proof"

// invariant ties an owner to the rules.
func (o Owner) invariant() {
	switch o.step {
	case Prepare:
		o.order.fits()
		proof.Assert("the owner is preparing", proof.Holds(`owner = "preparing"`) && o.order.done < o.order.branches)
		proof.Assert("the branches that are done have voted", haveVoted(0, o.order.done))
	case LogCommit:
		o.order.fits()
		proof.Assert("the owner has decided, and committed nothing", proof.Holds(`owner = "deciding"`) && o.order.done == 0)
	case Commit, LogEnd:
		o.order.commits()
		proof.Assert("the end follows the last commit", (o.step == LogEnd) == (o.order.done == o.order.branches))
	case Abort:
		proof.Assert("the owner has given up", proof.Holds(`owner = "aborting"`))
	default:
		o.order.fits()
		proof.Assert("an owner that has left knows which branches have committed", o.step == Leave && haveCommitted(0, o.order.done))
	}
}

func haveVoted(from, to int) bool {
	return proof.Holds(`\A b \in Branches : $1 <= b /\ b < $2 => b \in voted`, from, to)
}

// follows applies the rule that leads from an earlier step to the present one.
func (o Owner) follows(before Step) {
	switch {
	case o.step == before:
	case o.step == LogCommit:
		proof.Rule(`Decide`)
	case o.step == Abort:
		proof.Rule(`GiveUp`)
	case o.step == Leave:
		proof.Assert("an owner leaves only after it has decided to commit", before == LogCommit || before == Commit)
	}
	o.invariant()
}

// OwnerStarts covers NewOwner.
//
//proof:theorem
func OwnerStarts(branches int) Owner {
	proof.Assume("a transaction has one owner, which gets all of its branches",
		hasBranches(branches) && proof.Holds(`owner = "preparing" /\ note = "none"`))
	o := NewOwner(branches)
	o.invariant()
	return o
}

// A transaction without branches is outside the rules. Its owner gives up at once,
// and reports to a client whose function has failed.
//
//proof:theorem
func emptyTransactionsAbort() {
	o := NewOwner(0)
	o.GiveUp()
	proof.Assert("an owner without branches aborts", o.Step() == Abort && o.Report() == Aborted)
}

// The other theorems pass a copy of the owner to these methods.
//
//proof:theorem
func ownersAreOnlyRead(o Owner, branch int) {
	before := o
	o.Step()
	o.Branches()
	o.Leaders()
	o.AwaitsAbortRecord(branch)
	proof.Assert("inspecting an owner does not change it", o == before)
}

// OwnerNotes covers a note about changes, which may come after the owner has given up.
//
//proof:theorem
func OwnerNotes(o Owner, hasDeputy bool) Owner {
	proof.Given(o.invariant)
	proof.Assume("a transaction with several branches gets at most one note, before it is prepared",
		(o.step == Prepare || o.step == Abort) && o.order.branches > 1 && proof.Holds(`note = "none"`))
	if hasDeputy {
		o.AppointDeputy()
		proof.Rule(`Note("deputy")`)
	} else {
		proof.Rule(`Note("unchanged")`)
	}
	o.invariant()
	return o
}

// OwnerActs covers the call for branch b, and the record, of the owner's step.
//
//proof:theorem
func OwnerActs(o Owner, b int) {
	proof.Given(o.invariant)
	switch o.Step() {
	case LogCommit:
		isJustified(CommitRecord)
	case Commit:
		from, to := o.Branches()
		tellCommit(from, to, b)
	case LogEnd:
		isJustified(EndRecord)
	case Abort:
		isJustified(AbortRecord)
		tellAbort(b)
	case Prepare, Leave:
	}
}

func tellAbort(b int) {
	if proof.Holds(`$1 \in Branches`, b) {
		proof.Rule(`TellAbort($1)`, b)
	}
}

// OwnerProceeds covers Done.
//
//proof:theorem
func OwnerProceeds(o Owner, a Answer) Owner {
	proof.Given(o.invariant)
	step := o.Step()
	switch {
	case step == Prepare && a == Succeeded:
		proof.Assume("the answer to `Prepare` is `Succeeded` only if each of its branches is prepared", haveVoted(o.Branches()))
	case step == LogCommit && (a == Succeeded || a == Rejected):
		proof.Assume("a commit record is in the log if the answer is `Succeeded`, and never is if it is `Rejected`",
			proof.Holds(`"commit" \in recorded`) == (a == Succeeded))
	case step == Commit && a == Succeeded:
		proof.Assume(commitsAreFinal, haveCommitted(o.Branches()))
	}
	o.Done(a)
	// The answer Rejected to a second record would say nothing about the first.
	proof.Assert("an owner writes one commit record", step != LogCommit || o.step != LogCommit)
	o.follows(step)
	return o
}

// OwnerGivesUp covers GiveUp.
//
//proof:theorem
func OwnerGivesUp(o Owner) Owner {
	proof.Given(o.invariant)
	step := o.step
	o.GiveUp()
	o.follows(step)
	return o
}

// OwnerReports covers Report.
//
//proof:theorem
func OwnerReports(o Owner) (Owner, Result) {
	proof.Given(o.invariant)
	step := o.step
	result := o.Report()
	o.follows(step)
	switch result {
	case Committed:
		proof.Rule(`ReportCommit`)
	case Aborted:
		proof.Rule(`ReportAbort`)
	default:
		proof.Assert("any other result is Unknown", result == Unknown)
	}
	return o, result
}

//proof:theorem
func ownersStayTrue(o Owner) {
	proof.Given(o.invariant)
	anyStep(func(rule string) bool { return rule == "Note" || rule == "Decide" || rule == "GiveUp" })
	o.invariant()
}
