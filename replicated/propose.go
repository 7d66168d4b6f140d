package replicated

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// MaxCommand is the largest size of a command in bytes. Results should be no
// larger either: an answer that is too large for one message does not reach a
// client of another node.
const MaxCommand = 32 << 20

// sessionOverhead is more than what a session adds to a command.
const sessionOverhead = 1 << 10

const (
	// patience is how many election timeouts another node may take to answer a
	// proposal before it is proposed again.
	patience = 3
	// pause is how long a refused proposal waits if the leader does not change.
	pause = 10 * time.Millisecond
)

// propose proposes an entry once, at the node that leads, and returns the
// outcome. If no node leads, it waits. An outcome without an error that is
// neither applied nor registered means that another attempt makes sense.
func (n *Node) propose(ctx context.Context, entry []byte) (rsm.Outcome, error) {
	if len(entry) > MaxCommand+sessionOverhead {
		return rsm.Outcome{Kind: rsm.NotApplied}, fmt.Errorf("replicated: an entry of %d bytes, expected at most %d", len(entry), MaxCommand+sessionOverhead)
	}
	view, err := n.awaitLeader(ctx)
	if err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	if err := ctx.Err(); err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}, err // the entry was certainly not proposed
	}
	outcome := make(chan rsm.Outcome, 1)
	id := n.calls.add(call{outcome: outcome})
	defer n.calls.take(id)
	n.ask(view.leader, id, entry)
	return n.await(ctx, view, outcome)
}

// await waits for the answer of the leader of a view. The outcome is Unknown if
// the leader is replaced, or is another node and takes too long.
func (n *Node) await(ctx context.Context, view *view, outcome <-chan rsm.Outcome) (_ rsm.Outcome, err error) {
	for asked := time.Now(); ; {
		n.wake(view)
		select {
		case o := <-outcome:
			if o.Kind == rsm.NotApplied {
				err = n.pause(ctx, view)
			}
			return o, err
		case <-view.changed:
			now := n.view.Load()
			if now.leader != view.leader || now.leader != n.config.ID && time.Since(asked) >= patience*n.config.ElectionTimeout {
				return rsm.Outcome{}, nil
			}
			view = now
		case <-ctx.Done():
			return rsm.Outcome{}, ctx.Err()
		case <-n.group.Stopped():
			return rsm.Outcome{}, n.Err()
		}
	}
}

// ask sends an entry to the leader.
func (n *Node) ask(leader machine.NodeID, id machine.RequestID, entry []byte) {
	if leader == n.config.ID {
		n.group.Request(id, n.log.Propose(string(entry)))
	} else {
		n.group.Tell(leader, forward{id, entry})
	}
}

// pause waits until it makes sense to propose a refused entry again.
func (n *Node) pause(ctx context.Context, v *view) error {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-v.changed:
	case <-timer.C:
	case <-ctx.Done():
		return ctx.Err()
	case <-n.group.Stopped():
		return n.Err()
	}
	return nil
}

// settle answers a proposal of this node, or one that another node has
// forwarded.
func (n *Node) settle(id machine.RequestID, o rsm.Outcome) {
	if c, ok := n.calls.take(id); ok {
		n.tell(c, o)
	}
}

// tell answers a call that was a proposal.
func (n *Node) tell(c call, o rsm.Outcome) {
	switch {
	case c.outcome != nil:
		c.outcome <- o
	default:
		n.group.Tell(c.from, answer{c.id, o})
	}
}
