package register

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Errors of requests that are refused, for errors.Is. The request has had no effect.
var (
	// ErrBusy means that the node works for another client. Ask again later.
	ErrBusy = errors.New("busy")
	// ErrJoined means that the node votes already, and cannot join a new cluster.
	ErrJoined = errors.New("joined already")
	// ErrNotVoting means that the node has empty storage. If the cluster is new, ask
	// it to join; otherwise it has lost its disk and cannot take part.
	ErrNotVoting = errors.New("not voting")
	// ErrElsewhere means that the register has not moved to this node yet, or has
	// moved away from it.
	ErrElsewhere = errors.New("the register is on other nodes")
	// ErrEnded means that the ballot of a Write is not open any more.
	ErrEnded = errors.New("the ballot has ended")
	// ErrDeleted means that the register is deleted.
	ErrDeleted = errors.New("the register is deleted")
)

// refusal is the error of Check. It prints the request only on demand, because a
// Write can have a large value.
type refusal struct {
	op    machine.Op
	cause error
}

func (r *refusal) Error() string { return fmt.Sprintf("register: %v: %v", r.op, r.cause) }

func (r *refusal) Unwrap() error { return r.cause }

// Check returns nil if the node accepts a request, and otherwise an error that says
// why not. A machine does not answer a request that it refuses: the host answers
// with this error.
func (n *Node) Check(op machine.Op) error {
	if n.protocol.remembers && n.lastState() != "" {
		return &refusal{op, ErrDeleted}
	}
	var err error
	switch op := op.(type) {
	case paxos.Join:
		switch {
		case op.New && n.acceptor.Standing() != paxos.Silent:
			err = ErrJoined
		case !op.New && (n.acceptor.Standing() != paxos.Voting || n.phase != idle):
			err = errors.New("only an idle, voting node can rejoin")
		}
	case Write:
		switch {
		case n.Deleted():
			err = ErrDeleted
		case n.phase != holding || op.Ballot != n.ballot:
			err = ErrEnded
		}
	case Read, Change, Delete:
		err = n.checkBallot()
	case Move:
		err = n.checkMove(op)
	default:
		err = errors.New("expected Read, Change, Write, Delete, Move or Join")
	}
	if err != nil {
		return &refusal{op, err}
	}
	return nil
}

// checkBallot returns why the node cannot begin a ballot for a client, or nil.
func (n *Node) checkBallot() error {
	switch {
	case n.Deleted():
		return ErrDeleted
	case n.acceptor.Standing() != paxos.Voting:
		return ErrNotVoting
	case !n.Keeps():
		return ErrElsewhere
	case n.waits():
		return ErrBusy
	}
	return nil
}

func (n *Node) checkMove(op Move) error {
	if err := n.checkBallot(); err != nil || op.Nodes == "" {
		return err
	}
	switch nodes, err := quorum.Decode(op.Nodes); {
	case err != nil:
		return err
	case !nodes.Has(n.id):
		return fmt.Errorf("node %d is not among %v: move the register from a node that stays", n.id, nodes.Members())
	case n.Epoch() == LastEpoch:
		return fmt.Errorf("the register has moved %d times, which is the limit", LastEpoch)
	}
	return nil
}
