package decision

// Owner decides for the goroutine that drives a transaction. That goroutine executes
// the Step, and passes the answer to Done, until the step is a last one.
type Owner struct {
	step  Step
	order Order // of the prepares, and from LogCommit on that of the commits
	// hasAskedOthers means that more than the first branch may be prepared.
	hasAskedOthers bool
}

// Step is what an owner does next.
type Step uint8

// The steps. LogEnd, Abort and Leave are last steps.
const (
	Prepare   Step = iota // prepare the branches of Owner.Branches
	LogCommit             // write the commit record
	Commit                // commit the branches of Owner.Branches
	LogEnd                // write the end record
	Abort                 // abort all branches
	Leave                 // leave the transaction to recovery
)

// Answer is the outcome of a step.
type Answer uint8

// The answers.
const (
	// Uncertain means that a call may have taken effect, or may do so later.
	Uncertain Answer = iota
	// Succeeded means that all calls of the step have.
	Succeeded
	// Rejected means that the log has not accepted the record, and never will.
	Rejected
)

// Result is what a client is told.
type Result uint8

// The results.
const (
	Unknown Result = iota
	Committed
	Aborted
)

// NewOwner returns the owner of a transaction with at least one branch.
func NewOwner(branches int) Owner { return Owner{step: Prepare, order: NewOrder(branches, 1)} }

// AppointDeputy makes the second branch a leader. Call it before the first step.
func (o *Owner) AppointDeputy() { o.order.leaders = 2 }

// Step returns the next step.
func (o *Owner) Step() Step { return o.step }

// Branches returns the branches of a step Prepare or Commit, as [Order.Next] does.
func (o *Owner) Branches() (from, to int) { return o.order.Next() }

// Leaders returns the number of leaders.
func (o *Owner) Leaders() int { return o.order.leaders }

// AwaitsAbortRecord reports whether the step Abort must write an abort record before
// it aborts a branch. A leader is the evidence that the others can be aborted, so the
// record must replace it.
func (o *Owner) AwaitsAbortRecord(branch int) bool {
	return branch < o.order.leaders && o.hasAskedOthers
}

// Done takes the answer to a step. It ignores the answer to a Prepare during which
// the owner has given up.
func (o *Owner) Done(a Answer) {
	switch o.step {
	case Prepare:
		o.prepared(a)
	case LogCommit:
		o.logged(a)
	case Commit:
		o.committed(a)
	case LogEnd, Abort, Leave:
	}
}

func (o *Owner) prepared(a Answer) {
	if a != Succeeded {
		o.step = Abort
		return
	}
	o.order.Advance()
	if !o.order.IsComplete() {
		o.hasAskedOthers = true
		return
	}
	o.step = LogCommit
	o.order.done = 0
}

func (o *Owner) logged(a Answer) {
	switch a {
	case Succeeded:
		o.step = Commit
	case Rejected:
		o.step = Abort
	default:
		// If the record is in the log, recovery commits.
		o.step = Leave
	}
}

func (o *Owner) committed(a Answer) {
	if a != Succeeded {
		o.step = Leave
		return
	}
	o.order.Advance()
	if o.order.IsComplete() {
		o.step = LogEnd
	}
}

// GiveUp aborts the transaction, unless its commit record may be in flight.
func (o *Owner) GiveUp() {
	if o.step == Prepare {
		o.step = Abort
	}
}

// Report returns the result for a client that stops waiting. It gives up first, so
// that a transaction cannot commit after it was reported as aborted.
func (o *Owner) Report() Result {
	o.GiveUp()
	switch {
	case o.step == Abort:
		return Aborted
	case o.order.HasPassedLeaders():
		return Committed
	}
	// Until the leaders have committed, recovery from an old copy of the log may
	// abort the transaction, even though it has a commit record.
	return Unknown
}
