package twopc

import "github.com/tenet-go/tenet/machine"

// Check returns nil if the coordinator accepts a request, and otherwise an
// ErrRefused that says why not. A machine does not answer a request that it
// refuses: the host answers with this error.
func (c *Coordinator) Check(op machine.Op) error {
	switch op := op.(type) {
	case Begin:
		if !c.ready {
			return refused(op, "this coordinator has just started and its epoch is not durable yet; try again", ErrNotReady, ErrNotApplied)
		}
	case Commit:
		return c.checkCommit(op)
	case Abort:
		switch c.Phase(op.Txn) {
		case Absent:
			return refused(op, "too late: "+ended[c.Outcome(op.Txn)], c.known(op.Txn))
		case Committing:
			return refused(op, "too late: the transaction is being committed", ErrUnknown)
		case Decided:
			return refused(op, "too late: the transaction is committed", ErrCommitted)
		case Active, Preparing:
		}
	default:
		return refused(op, "a coordinator accepts only Begin, Commit and Abort", ErrNotApplied)
	}
	return nil
}

// ended describes how a transaction has ended that the coordinator no longer
// has, for each outcome.
var ended = [...]string{
	Aborted: "the transaction is aborted", Committed: "the transaction is committed",
	OutcomeUnknown: "the transaction has ended, and the coordinator does not know its outcome",
}

// known returns the kind of an error about t. A transaction whose participants
// have been asked to vote may commit at any moment, whatever happens to the
// refused request.
func (c *Coordinator) known(t Txn) error {
	switch outcome := c.Outcome(t); {
	case outcome == Committed:
		return ErrCommitted
	case outcome == Aborted || c.Phase(t) == Active:
		return ErrNotApplied
	}
	return ErrUnknown
}

func (c *Coordinator) checkCommit(op Commit) error {
	var why string
	switch phase := c.Phase(op.Txn); {
	case op.Txn.Coordinator != c.id:
		why = "the transaction belongs to another coordinator; send the request there"
	case len(op.Participants) == 0:
		why = "no participants are listed; abort a transaction that has nothing to commit"
	case !op.Participants.isSet():
		why = "the participants are not in order or have duplicates; build the set with NewNodeSet"
	case c.participants != nil && !op.Participants.Within(c.participants):
		why = "not all of these nodes are participants of the cluster, " + c.participants.String()
	case phase == Preparing || phase == Committing:
		why = "the commit was already requested, and is not decided yet; retry later"
	default:
		return nil
	}
	return refused(op, why, c.known(op.Txn))
}

// Check returns nil if the participant accepts a request, and otherwise an
// ErrRefused that says why not. A machine does not answer a request that it
// refuses: the host answers with this error.
func (p *Participant) Check(op machine.Op) error {
	switch op := op.(type) {
	case Enlist:
		if state := p.State(op.Txn); state != BranchAbsent {
			return refused(op, "the branch already exists and is "+state.String(), state.known())
		}
	case Abort:
		if state := p.State(op.Txn); state != BranchEnlisted {
			return refused(op, "a participant can abort only an enlisted branch, but this one is "+state.String(), state.known())
		}
	case Forget:
		if state := p.State(op.Txn); state != BranchCommitted && state != BranchAborted {
			return refused(op, "only a branch that has ended can be forgotten, but this one is "+state.String(), state.known())
		}
	default:
		return refused(op, "a participant accepts only Enlist, Abort and Forget", ErrNotApplied)
	}
	return nil
}

// known returns the kind of an error about the transaction of a branch in that
// state.
func (s BranchState) known() error {
	switch s {
	case BranchEnlisted, BranchAborted:
		return ErrNotApplied
	case BranchCommitting, BranchCommitted:
		return ErrCommitted
	case BranchAbsent, BranchPreparing, BranchPrepared:
	}
	return ErrUnknown
}
