package named

import (
	"fmt"
	"slices"
	"time"
)

// report is a node's progress through the epochs. A peer's report counts only
// with all counters that the peer had at the time.
type report struct {
	// epoch is the one in which the node writes. It is 0 until a joiner has met a member.
	epoch uint64
	// closed is an epoch that all members have reported to the node. It accepts
	// nothing from a node in an earlier one.
	closed uint64
}

// advance acts on the reports of all members (action Advance).
func (n *Node) advance() {
	for !n.stale && n.Status(n.self.node).isMember() {
		least := n.report
		for _, p := range n.peers {
			least = report{min(least.epoch, p.report.epoch), min(least.closed, p.report.closed)}
		}
		switch {
		case least.epoch == 0:
			return
		case n.target == 0:
			// A predecessor may have begun one more epoch than any member knows.
			n.target, n.swept = n.epoch+2, 0
		case n.closed < least.epoch:
			n.closed = least.epoch
		case n.final < least.closed:
			n.final = least.closed
		case n.closed == n.epoch && n.epoch < n.target:
			n.epoch++
		case n.Settled() && n.settle():
		default:
			return
		}
		n.announce()
	}
}

// Settled reports whether this node knows all that its predecessors and the
// former members have written, or ever will.
func (n *Node) Settled() bool { return n.target != 0 && n.final >= n.target }

// settle completes the membership changes, and reports whether there were any.
// Members that have all removed each other keep their data until a node joins.
func (n *Node) settle() bool {
	next := n.roster.settled()
	if slices.Equal(next, n.roster) || next.status(n.self.node) != Active {
		return false
	}
	n.setRoster(next)
	return true
}

// follow adopts a peer's epoch, and reports whether the two nodes may merge.
func (n *Node) follow(other report) bool {
	before := n.report
	if n.epoch == 0 && n.Status(n.self.node) != Active {
		n.report = other
	}
	if n.epoch < other.closed { // this node has reported more than its disk has
		n.stale = true
		return false
	}
	if n.epoch = max(n.epoch, other.epoch); n.report != before {
		n.announce()
	}
	return other.epoch == 0 || other.epoch >= n.closed
}

// expire deletes the counters whose expiry a majority of the clocks has passed.
// So one wrong clock destroys nothing. The horizon rises only to the last deleted
// expiry: it never falls, and the clocks may have jumped ahead.
func (n *Node) expire() {
	clocks := []int64{n.now}
	for _, p := range n.peers {
		clocks = append(clocks, p.now)
	}
	slices.Sort(clocks)
	passed := clocks[(len(clocks)-1)/2]
	n.horizon = max(n.horizon, n.counters.expire(passed))
}

// maxSkew is how far the horizon may be ahead of a correct clock, in milliseconds.
const maxSkew = 10_000

// ClockProblem returns why keys that expire in the future are refused, or nil.
// The horizon cannot fall: a late copy of a deleted counter would return without
// its last updates, and a bounded one could oversell.
func (n *Node) ClockProblem() error {
	if n.now == 0 || n.horizon-n.now <= maxSkew {
		return nil
	}
	return fmt.Errorf("keys that expire by %s are refused, because a majority of the clocks has passed that time: "+
		"if this node's clock is behind, correct it; if they were ahead, use later expiries until then, or a new group",
		time.UnixMilli(n.horizon).UTC().Format(time.RFC3339))
}

func (n *Node) raiseHorizon(to int64) {
	if to > n.horizon {
		n.horizon = to
		n.counters.expire(to)
	}
}
