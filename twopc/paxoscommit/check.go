package paxoscommit

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// refusal is the error of a request that a node refuses.
type refusal struct {
	op   machine.Op
	why  string
	kind error
}

func (e *refusal) Error() string   { return fmt.Sprintf("paxoscommit: %v: %s", e.op, e.why) }
func (e *refusal) Unwrap() []error { return []error{twopc.ErrRefused, e.kind} }

// Check returns nil if the node accepts a request, and otherwise a
// twopc.ErrRefused that says why not. The error is also one of
// twopc.ErrNotApplied, twopc.ErrCommitted and twopc.ErrUnknown, which says what
// the node knows of the transaction. A machine does not answer a request that it
// refuses: the host answers with this error.
func (n *Node) Check(op machine.Op) error {
	t := n.subject(op)
	if why := n.objection(t, op); why != "" {
		return &refusal{op, why, n.known(t)}
	}
	return nil
}

// objection returns why a request about t is refused, or "".
func (n *Node) objection(t twopc.Txn, op machine.Op) string {
	if !n.protocol.nodes.Has(t.Coordinator) || t.Epoch == 0 || t.Number == 0 {
		return "no node of the cluster " + n.protocol.nodes.String() + " has begun this transaction"
	}
	phase, state := n.Phase(t), n.State(t)
	switch op := op.(type) {
	case twopc.Begin:
	case twopc.Enlist:
		if state != twopc.BranchAbsent {
			return "the branch already exists and is " + state.String()
		}
	case twopc.Commit:
		return n.objectionToCommit(op)
	case Resolve:
		return n.objectionToResolve(t)
	case twopc.Abort:
		if phase != Active && state != twopc.BranchEnlisted {
			return fmt.Sprintf("cannot abort after voting: the transaction is %v and the branch is %v", phase, state)
		}
	case twopc.Forget:
		if state != twopc.BranchCommitted && state != twopc.BranchAborted {
			return "only a branch that has ended can be forgotten, but this one is " + state.String()
		}
	default:
		return "expected Begin, Enlist, Commit, Resolve, Abort or Forget"
	}
	return ""
}

func (n *Node) objectionToCommit(op twopc.Commit) string {
	switch {
	case op.Txn.Coordinator != n.id:
		return "the transaction belongs to another node; send the request there, or use Resolve"
	case len(op.Participants) == 0:
		return "no participants are listed; abort a transaction that has nothing to commit"
	case !op.Participants.Equal(twopc.NewNodeSet(op.Participants...)):
		return "the participants are not in order or have duplicates; build the set with NewNodeSet"
	case !op.Participants.Within(n.protocol.nodes):
		return "not all of these nodes are in the cluster, " + n.protocol.nodes.String()
	case n.Phase(op.Txn) == Active:
		return ""
	}
	return n.objectionToResolve(op.Txn)
}

func (n *Node) objectionToResolve(t twopc.Txn) string {
	switch lead := n.leads.find(t); {
	case t.Coordinator == n.id && t.Compare(n.next) >= 0:
		return "this node has not begun this transaction"
	case n.Phase(t) == Active:
		return "its commit has not been requested; commit or abort it"
	case lead != nil && lead.Request != 0:
		return "another request is waiting for the outcome; retry later"
	}
	return ""
}

// known returns the kind of an error about t. An enlisted branch says nothing:
// its Prepare may be on the way.
func (n *Node) known(t twopc.Txn) error {
	switch outcome, state := n.Outcome(t), n.State(t); {
	case outcome == twopc.Committed || state == twopc.BranchCommitted:
		return twopc.ErrCommitted
	case outcome == twopc.Aborted || state == twopc.BranchAborted || n.Phase(t) == Active || t == n.next:
		return twopc.ErrNotApplied
	}
	return twopc.ErrUnknown
}
