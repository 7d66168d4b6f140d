//go:build proof

package decision

import "github.com/tenet-go/tenet/internal/proof"

// The files proof_*.go prove that the decisions follow the rules of
// spec/twopc/RecoveryRules.tla. The coordinator is no machine.Machine, so the
// theorems are written by hand. They form an induction over four kinds of knowledge:
// an Owner, a record in flight, the Evidence of a round, and an Order of commits. For
// each kind, they show that
//
//   - it is true when it is made,
//   - what is done because of it is a step of the rules, and
//   - it stays true when others take steps, until a restore ends all processes.
//
// The theorems are exported for TestTheoremsHoldInRuns of package coordinator.

// Rules names the rules of the proof.
var Rules = proof.Rules{Config: "twopc/RecoveryProof.cfg"}

const noOperator = "no operator calls `Resolve` for the transaction"

// hasBranches reports whether the transaction has this number of branches.
func hasBranches(n int) bool { return n > 0 && proof.Holds(`Branches = 0..($1 - 1)`, n) }

// isInLog reports whether the log has these entries.
func isInLog(entry Record, owner Incarnation) bool {
	return entry <= AbortRecord && owner <= Fenced &&
		proof.Holds(`decision = IF $1 THEN "commit" ELSE IF $2 THEN "abort" ELSE "none"`, entry == CommitRecord, entry == AbortRecord) &&
		proof.Holds(`incarnation = IF $1 THEN "open" ELSE IF $2 THEN "fenced" ELSE "unknown"`, owner == Open, owner == Fenced)
}

// isJustified is true of a record from when it is queued until it is applied.
func isJustified(r Record) {
	switch r {
	case CommitRecord:
		proof.Assert("a commit record is the owner's decision", proof.Holds(`owner = "deciding"`))
	case AbortRecord:
		proof.Assert("an abort record is the owner's decision, or rests on a prepared leader", proof.Holds(`owner = "aborting" \/ IsAbortable`))
	case EndRecord:
		proof.Assert("an end record follows all commits", proof.Holds(`AllCommitted`))
	default:
	}
}

// LogApplies covers a record that reaches the log.
//
//proof:theorem
func LogApplies(entry, r Record, owner Incarnation) {
	proof.Assume(noOperator, r != ForceRecord)
	proof.Assume("the log passes its entries for the transaction to `Apply`, and stores the result", isInLog(entry, owner) && NoRecord < r && r <= ExpireRecord)
	proof.Assume("only an abort record expires", r != ExpireRecord || proof.Holds(`"abort" \in recorded`))
	proof.Given(func() { isJustified(r) })
	proof.Use("DecisionsAreRecorded", "AbortsAreSafe")

	after, accepted := Apply(entry, r, owner)
	switch {
	case !accepted:
		// So the rejection is final: an incarnation is never opened again.
		proof.Assert("a commit record is rejected only if its incarnation is not open", r != CommitRecord || owner != Open)
	case r == CommitRecord:
		proof.Rule(`LogCommit`)
	case r == AbortRecord:
		proof.Rule(`LogAbort`)
	case after != entry:
		proof.Rule(`Drop`)
	}
	proof.Assert("the log has the entry of the rules", isInLog(after, owner))
}

// anyStep takes any step of the rules that a process can outlive, unless it is
// excepted.
func anyStep(excepted func(rule string) bool) {
	proof.Use("CommitsAreDecided")
	step := proof.AnyStep()
	if step.Rule != "Restore" && !excepted(step.Rule) {
		step.Take()
	}
}

func noRule(string) bool { return false }

//proof:theorem
func recordsStayJustified(r Record) {
	proof.Given(func() { isJustified(r) })
	// An owner gives up after its commit record only if the answer is Rejected.
	anyStep(func(rule string) bool { return rule == "GiveUp" && r == CommitRecord })
	isJustified(r)
}
