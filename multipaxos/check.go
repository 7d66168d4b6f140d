package multipaxos

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// The reasons why a request is refused. A refused request has changed nothing: it
// may be sent again, to this node or to another one.
var (
	// ErrNotLeader means that only the leader takes the request. A
	// *NotLeaderError names the leader, if the node knows it.
	ErrNotLeader = errors.New("not the leader")
	// ErrTransferring means that the leader is transferring its leadership, to
	// another node or to its own ballot of other members, and takes no proposals
	// until that ends. errors.Is matches it with
	// ErrNotLeader, too. Ask again soon, at this node or at the next leader.
	ErrTransferring = fmt.Errorf("leadership transfer in progress: %w", ErrNotLeader)
	// ErrNoTarget means that the target of a leadership transfer is not another
	// voter, or that there is none.
	ErrNoTarget = errors.New("no target for the leadership transfer")
	// ErrNoLeader means that the node knows no leader that could answer a read.
	ErrNoLeader = errors.New("no leader is known")
	// ErrTooMuch means that with the proposal more than Config.MaxWaitingBytes
	// would wait to be chosen.
	ErrTooMuch = errors.New("too much uncommitted data")
	// ErrSnapshot means that a snapshot is not newer than the last one, or that it
	// covers entries that are not chosen.
	ErrSnapshot = errors.New("snapshot rejected")
	// ErrUnknownOp means that the operation does not belong to this package, or
	// that it proposes no data.
	ErrUnknownOp = errors.New("unknown operation")
)

// NotLeaderError is the error of a node that is not the leader. errors.Is matches
// it with ErrNotLeader.
type NotLeaderError struct {
	// Node is the node that was asked. Leader is the leader that it knows, or
	// None.
	Node, Leader machine.NodeID
}

func (e *NotLeaderError) Error() string {
	if e.Leader == None {
		return fmt.Sprintf("multipaxos: node %d is not the leader, and knows of none", e.Node)
	}
	return fmt.Sprintf("multipaxos: node %d is not the leader, but node %d is", e.Node, e.Leader)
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
			return fmt.Errorf("multipaxos: %w: no data", ErrUnknownOp)
		}
		size := 0
		for _, data := range op.Data {
			size += len(data) + entryOverhead
		}
		return n.checkProposal(size - entryOverhead)
	case Read:
		if n.leader == None {
			return fmt.Errorf("multipaxos: read at node %d: %w", n.id, ErrNoLeader)
		}
		return nil
	case TakeSnapshot:
		if at := op.Snapshot.Index; at <= n.snapshot.Index || at > n.chosen {
			return fmt.Errorf("multipaxos: snapshot at %d: %w: expected one after %d, and at most at %d", at, ErrSnapshot, n.snapshot.Index, n.chosen)
		}
		return nil
	case ReplaceSnapshot:
		if at := op.Snapshot.Index; at == 0 || at != n.snapshot.Index {
			return fmt.Errorf("multipaxos: snapshot at %d: %w: expected one that replaces %v", at, ErrSnapshot, n.snapshot)
		}
		return nil
	case TransferLeadership:
		return n.checkTransfer(op.To)
	case Change:
		return n.checkChange(op)
	}
	return fmt.Errorf("multipaxos: %w: %T", ErrUnknownOp, op)
}

// checkProposal returns the reason why the node would refuse a proposal of that
// many bytes, or nil. If nothing else waits to be chosen, a proposal may have any
// size.
func (n *Node) checkProposal(bytes int) error {
	if n.role != Leader {
		return &NotLeaderError{n.id, n.leader}
	}
	if n.lead.ending() {
		return fmt.Errorf("multipaxos: node %d: %w", n.id, ErrTransferring)
	}
	limit := n.config.MaxWaitingBytes
	if waiting := n.lead.waiting; waiting > 0 && waiting+bytes+entryOverhead > limit {
		return fmt.Errorf("multipaxos: %w: %d bytes pending and %d proposed, expected at most %d in total", ErrTooMuch, waiting, bytes+entryOverhead, limit)
	}
	return nil
}

func (n *Node) checkTransfer(to machine.NodeID) error {
	switch {
	case n.role != Leader:
		return &NotLeaderError{n.id, n.leader}
	case n.lead.ending():
		return fmt.Errorf("multipaxos: node %d: %w", n.id, ErrTransferring)
	case !slices.ContainsFunc(n.lead.followers, func(f follower) bool { return f.self != 0 && (to == None || to == f.id) }):
		return fmt.Errorf("multipaxos: node %d to %d: %w: expected one of %v, or %d for any", n.id, to, ErrNoTarget, n.roster.nodes.Members(), None)
	}
	return nil
}

// checkChange returns the reason why the node would refuse a change, or nil. The
// errors of a leader match replog.ErrChanging, replog.ErrMembers or ErrTransferring.
func (n *Node) checkChange(c Change) error {
	switch {
	case n.role != Leader:
		return &NotLeaderError{n.id, n.leader}
	case n.lead.stop != 0 || n.changing():
		return fmt.Errorf("multipaxos: node %d: %w", n.id, replog.ErrChanging)
	case n.lead.ending():
		return fmt.Errorf("multipaxos: node %d: %w", n.id, ErrTransferring)
	}
	if err := replog.CheckChange(n.roster.Members, c.Members); err != nil {
		return fmt.Errorf("multipaxos: %w", err)
	}
	if _, err := quorumsOf(c.Members, c.Phase2); err != nil {
		return fmt.Errorf("multipaxos: %w: %w", replog.ErrMembers, err)
	}
	for _, m := range c.Members {
		if n.isRetired(m.ID) {
			return fmt.Errorf("multipaxos: %w: node %d was removed, expected a node ID that was never used", replog.ErrMembers, m.ID)
		}
	}
	return nil
}
