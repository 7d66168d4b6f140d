package paxos

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// ErrRefused means that a machine has refused a request, which has had no effect.
var ErrRefused = errors.New("refused")

func refused(op machine.Op, why string) error {
	return fmt.Errorf("paxos: %v: %w: %s", op, ErrRefused, why)
}

// Check returns nil if the proposer accepts a request, and otherwise an ErrRefused
// that says why not. A machine does not answer a request that it refuses: the host
// answers with this error.
func (p *Proposer) Check(op machine.Op) error {
	if _, ok := op.(Propose); !ok {
		return refused(op, "a proposer accepts only Propose")
	}
	return nil
}

// Check returns nil if the acceptor accepts a request, and otherwise an ErrRefused
// that says why not.
func (a *Acceptor) Check(op machine.Op) error {
	join, ok := op.(Join)
	switch {
	case !ok:
		return refused(op, "an acceptor accepts only Join")
	case join.New && a.state.standing != Silent:
		return refused(op, "the acceptor has joined already; it may have voted")
	case !join.New && a.state.standing == Silent:
		return refused(op, "the acceptor has empty storage, and waits for the decision; if the cluster is new, join with New")
	}
	return nil
}
