package raft

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// The reasons why a request is refused. A refused request has changed nothing:
// it may be sent again, to this node or to another one.
var (
	// ErrNotLeader means that only the leader takes the request. A
	// *NotLeaderError names the leader, if the node knows it.
	ErrNotLeader = errors.New("not the leader")
	// ErrTransferring means that the leader is transferring its leadership, and
	// takes no proposals until the transfer ends. errors.Is matches it with
	// ErrNotLeader, too. Ask again soon, at this node or at the next leader.
	ErrTransferring = fmt.Errorf("leadership transfer in progress: %w", ErrNotLeader)
	// ErrNoTarget means that the target of a leadership transfer is not another
	// voter, or that there is no other voter.
	ErrNoTarget = errors.New("no target for the leadership transfer")
	// ErrNoLeader means that the node knows no leader that could answer a read.
	ErrNoLeader = errors.New("no leader is known")
	// ErrTooMuch means that with the proposal more than
	// Config.MaxUncommittedBytes would wait to be committed.
	ErrTooMuch = errors.New("too much uncommitted data")
	// ErrSnapshot means that a snapshot is not newer than the last one, or that
	// it covers entries that are not committed.
	ErrSnapshot = errors.New("snapshot rejected")
	// ErrChanging means that the leader cannot begin a change of the members
	// yet: another one is under way, or the leader is new. Ask again soon.
	ErrChanging = replog.ErrChanging
	// ErrMembers means that the cluster can never change to these members.
	ErrMembers = replog.ErrMembers
	// ErrUnknownOp means that the operation does not belong to this package, or
	// that it proposes no data.
	ErrUnknownOp = errors.New("unknown operation")
)

// NotLeaderError is the error of a node that is not the leader. errors.Is
// matches it with ErrNotLeader.
type NotLeaderError struct {
	// Node is the node that was asked. Leader is the leader that it knows, or
	// None.
	Node, Leader machine.NodeID
}

func (e *NotLeaderError) Error() string {
	if e.Leader == None {
		return fmt.Sprintf("raft: node %d is not the leader, and knows of none", e.Node)
	}
	return fmt.Sprintf("raft: node %d is not the leader, but node %d is", e.Node, e.Leader)
}

// Is reports whether target is ErrNotLeader.
func (*NotLeaderError) Is(target error) bool { return target == ErrNotLeader }

// Check returns the reason why the node would refuse a request, or nil.
func (n *Node) Check(op machine.Op) error {
	switch op := op.(type) {
	case Propose:
		return n.checkProposal(len(op.Data))
	case ProposeAll:
		if len(op.Data) == 0 {
			return fmt.Errorf("raft: %w: no data", ErrUnknownOp)
		}
		size := 0
		for _, data := range op.Data {
			size += len(data) + entryOverhead
		}
		return n.checkProposal(size - entryOverhead)
	case Read:
		if n.leader == None {
			return fmt.Errorf("raft: read at node %d: %w", n.id, ErrNoLeader)
		}
		return nil
	case TakeSnapshot:
		if n.isWitness(n.id) {
			return fmt.Errorf("raft: %w: node %d is a witness", ErrSnapshot, n.id)
		}
		if op.Index <= n.snapshot.Index || op.Index > n.commitIndex {
			return fmt.Errorf("raft: snapshot at %d: %w: expected one after %d, and at most at %d", op.Index, ErrSnapshot, n.snapshot.Index, n.commitIndex)
		}
		return nil
	case ReplaceSnapshot:
		if op.Index == 0 || op.Index != n.snapshot.Index || n.isWitness(n.id) {
			return fmt.Errorf("raft: snapshot at %d: %w: expected one that replaces %v", op.Index, ErrSnapshot, n.snapshot)
		}
		return nil
	case TransferLeadership:
		return n.checkTransfer(op.To)
	case ChangeMembers:
		return n.checkChange(op.Members)
	}
	return fmt.Errorf("raft: %w: %T", ErrUnknownOp, op)
}

func (n *Node) checkTransfer(to machine.NodeID) error {
	switch {
	case n.role != Leader:
		return &NotLeaderError{n.id, n.leader}
	case n.lead.transfer.id != 0:
		return fmt.Errorf("raft: node %d: %w", n.id, ErrTransferring)
	}
	targets := n.successors()
	if len(targets) == 0 || to != None && !slices.Contains(targets, to) {
		return fmt.Errorf("raft: node %d to %d: %w: expected one of %v, or %d for any", n.id, to, ErrNoTarget, targets, None)
	}
	return nil
}

func (n *Node) checkChange(to []replog.Member) error {
	if n.role != Leader {
		return &NotLeaderError{n.id, n.leader}
	}
	if err := checkMembers(to); err != nil {
		return fmt.Errorf("raft: %w", err)
	}
	if !n.mayConfigure() || n.members.Phase == Joint || n.leaving() {
		return fmt.Errorf("raft: node %d: %w", n.id, ErrChanging)
	}
	for _, m := range to {
		if n.isGone(m.ID) {
			return fmt.Errorf("raft: %w: node %d was removed, expected a node ID that was never used", ErrMembers, m.ID)
		}
	}
	if err := replog.CheckChange(n.members.all, to); err != nil {
		return fmt.Errorf("raft: %w", err)
	}
	return nil
}

// checkProposal returns the reason why the node would refuse a proposal of that
// many bytes, or nil. If nothing else waits to be committed, a proposal may
// have any size.
func (n *Node) checkProposal(bytes int) error {
	if n.role != Leader {
		return &NotLeaderError{n.id, n.leader}
	}
	if !n.takesEntries() {
		return fmt.Errorf("raft: node %d: %w", n.id, ErrTransferring)
	}
	limit := n.config.MaxUncommittedBytes
	if waiting := n.lead.uncommitted; waiting > 0 && waiting+bytes+entryOverhead > limit {
		return fmt.Errorf("raft: %w: %d bytes pending and %d proposed, expected at most %d in total", ErrTooMuch, waiting, bytes+entryOverhead, limit)
	}
	return nil
}
