//go:build proof

package decision

import "github.com/tenet-go/tenet/internal/proof"

const commitsAreFinal = "a branch whose `Commit` has succeeded is committed for good, and no later scan lists it"

// fits says that an order is that of the transaction.
func (o Order) fits() {
	proof.Assert("the order has all branches", hasBranches(o.branches) && 0 <= o.done && o.done <= o.branches)
	proof.Assert("the leaders are the first branch and its deputy",
		1 <= o.leaders && o.leaders <= min(2, o.branches) && (o.leaders == 2) == proof.Holds(`note = "deputy"`))
}

// commits is the invariant of an order in which branches are committed.
func (o Order) commits() {
	o.fits()
	proof.Assert("the log has had the commit record", proof.Holds(`"commit" \in recorded`))
	proof.Assert("the branches that are done have committed", haveCommitted(0, o.done))
}

func haveCommitted(from, to int) bool {
	return proof.Holds(`\A b \in Branches : $1 <= b /\ b < $2 => b \in committed`, from, to)
}

// tellCommit applies the rule of a call for branch b, if it is in a range.
func tellCommit(from, to, b int) {
	if from <= b && b < to {
		proof.Rule(`TellCommit($1)`, b)
	}
}

// OrderCommits covers recovery's call for branch b, and its end record.
//
//proof:theorem
func OrderCommits(o Order, b int) {
	proof.Given(o.commits)
	if o.IsComplete() {
		isJustified(EndRecord)
		return
	}
	from, to := o.Next()
	tellCommit(from, to, b)
}

// OrderAdvances covers the success of recovery's calls.
//
//proof:theorem
func OrderAdvances(o Order) Order {
	proof.Given(o.commits)
	if o.IsComplete() {
		return o
	}
	proof.Assume(commitsAreFinal, haveCommitted(o.Next()))
	o.Advance()
	o.commits()
	return o
}

// The coordinator may call these methods at any time, and any number of times.
//
//proof:theorem
func ordersAreOnlyRead(o Order) {
	before := o
	_, _ = o.Next()
	_ = o.HasPassedLeaders()
	_ = o.IsComplete()
	proof.Assert("inspecting an order does not change it", o == before)
}

//proof:theorem
func ordersStayTrue(o Order) {
	proof.Given(o.commits)
	anyStep(noRule)
	o.commits()
}
