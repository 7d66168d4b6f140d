package named

import (
	"fmt"
	"slices"
)

// order applies a decrement if the node has the rights, and returns an error if it
// will not get them. reserved has the counters for which an earlier order waits.
func (n *Node) order(c *pending, reserved map[Key]bool) error {
	e, need := n.load(c.call.Key), -c.call.Amount
	if !reserved[e.Key] {
		c.value, c.applied = n.add(e, -need)
	}
	if c.applied {
		n.renew(c)
		return nil
	}
	if n.polled(c) {
		// Each acknowledged increment is on two nodes, so one cannot hide any.
		silent := n.Unreachable()
		if e.value() < need && len(silent) < 2 {
			return fmt.Errorf("%w: %d are left", ErrSoldOut, e.value())
		}
		if rights := n.obtainable(e, len(silent) == 0); rights < need {
			return fmt.Errorf("%w: %d are in stock, but the reachable nodes have the rights to %d", ErrUnreachable, e.value(), rights)
		}
	}
	if e.value() >= need {
		reserved[e.Key] = true
	}
	return nil
}

// polled reports whether all reachable peers have responded to an order.
func (n *Node) polled(c *pending) bool {
	return !slices.ContainsFunc(n.peers, func(p peer) bool { return p.reachable() && !slices.Contains(c.responded, p.node) })
}

// obtainable returns the rights that reachable nodes hold, or will soon inherit
// because all members are reachable.
func (n *Node) obtainable(e entry, allReachable bool) (sum int64) {
	for _, c := range e.cells {
		p := n.peer(c.holder.node)
		running := c.holder == n.self || p != nil && p.replica == c.holder && p.reachable()
		if running || allReachable && n.Status(c.holder.node) != Forfeited {
			sum += c.amount
		}
	}
	return sum
}

// retryOrders repeats the requests that have brought too few rights.
func (n *Node) retryOrders() {
	n.serve() // the last responses may have decided an order
	for i := range n.calls {
		if c := &n.calls[i]; !c.applied && n.polled(c) {
			n.renew(c)
		}
	}
}

// give transfers what a peer's order lacks, and at least half of this node's
// rights, so that requests are rare (action Give). Rights move only toward the
// older order, which rules out a livelock.
func (n *Node) give(p *peer, k Key, q request) {
	e := n.load(k)
	own, lacking := e.rights(n.self), q.need-e.rights(p.replica)
	older := func(c pending) bool {
		return !c.applied && c.call.Key == k && (c.ticket < q.ticket || c.ticket == q.ticket && n.self.node < p.node)
	}
	if lacking <= 0 || e.value() < q.need || slices.ContainsFunc(n.calls, older) {
		return
	}
	if n.transfer(&e, n.self, p.replica, min(own, max(lacking, own/2))) {
		n.store(e)
	}
}

// drain is the progress of the handover before a shutdown.
type drain struct {
	begun, swept bool
	// end is the position in the stream after the last transfer.
	end uint64
}

// sweeping reports whether sweep has work. A node on an old disk moves no rights,
// since it may have used them already.
func (n *Node) sweeping() bool {
	return !n.stale && !n.drain.swept && (n.drain.begun || n.Settled() && n.Ready() == nil)
}

// sweep visits some of the changed counters. It takes the rights that this node
// inherits (action Inherit). A draining node passes all its rights to a peer.
func (n *Node) sweep() {
	if !n.sweeping() {
		return
	}
	to := n.self
	if i := slices.IndexFunc(n.peers, func(p peer) bool { return p.established && n.canWitness(p) }); i >= 0 && n.drain.begun {
		to = n.peers[i].replica
	}
	var entries []packed
	entries, n.swept = n.counters.after(n.swept, n.config.PacketBytes)
	finished := n.swept == n.counters.head
	for _, p := range entries {
		if p.key().Bounded {
			n.gather(p.unpack(), to)
		}
	}
	// Rights that are still in flight must be passed on too.
	if finished && n.drain.begun && !n.awaitsRights() {
		n.drain.swept, n.drain.end = true, n.counters.head
		n.announce()
	}
}

// gather moves all rights that this node controls to one holder.
func (n *Node) gather(e entry, to replica) {
	moved := false
	for _, c := range slices.Clone(e.cells) {
		if c.holder != to && n.transfer(&e, c.holder, to, e.rights(c.holder)) {
			moved = true
		}
	}
	if moved {
		n.store(e)
	}
}

// Drained reports whether the handover is over: each reachable member has all of
// this node's updates. confirmed means that some member has them, if there is one.
func (n *Node) Drained() (over, confirmed bool) {
	if !n.drain.swept || n.stale {
		return n.stale, false
	}
	over, confirmed = true, len(n.peers) == 0
	for _, p := range n.peers {
		if p.covered >= n.drain.end {
			confirmed = true
		} else if p.reachable() {
			over = false
		}
	}
	return over, confirmed
}
