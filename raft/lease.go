package raft

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// Leased is a Protocol whose leader answers reads at once, without messages. It
// is a machine.Clocked.
//
// The log is the lease (LeaseGuard, arXiv:2512.15659). A committed entry lets
// its leader read for a while after it has first sent the entry. Every later
// leader has that entry, and commits nothing until that time has passed since it
// received its last one. Elections are the same as without leases.
type Leased struct{ *Protocol }

// ReadsClock implements machine.Clocked.
func (*Leased) ReadsClock() {}

// NewLeased is New with leases. drift is how much more than lease one clock may
// measure while another one measures lease. If clocks drift more, reads can be
// stale. The log stays correct.
//
// A new leader waits for up to lease+drift. Keep that below the election
// timeout: then only a transfer is delayed. No node's lease may be longer than
// the others allow for. To turn leases on in a running cluster, first give all
// nodes a lease of 0 and the sum as drift.
func NewLeased(c Config, lease, drift time.Duration) (*Leased, error) {
	if lease < 0 || drift < 0 || lease > longestLease || drift > longestLease {
		return nil, fmt.Errorf("raft: configuration: the lease is %v and the drift %v, expected both from 0 to %v", lease, drift, longestLease)
	}
	p, err := New(c)
	if err != nil {
		return nil, err
	}
	p.config.lease, p.config.leaseWait = lease, lease+drift
	return &Leased{p}, nil
}

const longestLease = 24 * time.Hour

// Lease is the lease of a leader, in readings of its own clock.
type Lease struct {
	// Until is when the lease ends.
	Until time.Duration
	// Next is when it ends once the entry at Index is committed. Both are 0 if
	// no such entry is under way.
	Next  time.Duration
	Index Index
}

// Lease is for hosts that answer reads without a step. A read that begins while
// the node's clock is below until may use index. The host must take the values
// after each step, before it carries out the output. until is the middle of the
// lease, so that later reads come as requests, and renew it. It is 0 without a
// lease.
func (n *Node) Lease() (index uint64, until time.Duration) {
	if n.lead == nil || n.lead.lease.Until == 0 {
		return 0, 0
	}
	return n.commitIndex, n.lead.lease.Until - n.config.lease/2
}

// notKnown is the barrier of a node that has its entries from an earlier life.
const notKnown = -1

// raiseBarrier notes that the log has an entry that may give another node a
// lease from now on.
func (n *Node) raiseBarrier() {
	if n.config.leaseWait > 0 {
		n.barrier = n.now + n.config.leaseWait
	}
}

// stampLease notes the time at which the last entry is first sent.
func (n *Node) stampLease() {
	if l := &n.lead.lease; n.config.lease > 0 && l.Index == 0 {
		l.Next, l.Index = n.now+n.config.lease, n.log.last()
	}
}

// extendLease follows a commitment. Nothing else extends a lease: a leader that
// cannot commit loses it (R38 in mutants/scenarios.md).
func (n *Node) extendLease() {
	if l := &n.lead.lease; l.Index != 0 && l.Index <= n.commitIndex {
		*l = Lease{Until: l.Next}
	}
}

// readByLease answers a read if the leader has a lease, and reports whether it
// has. If more than half of the lease is over and no entry is under way, it
// appends one.
func (n *Node) readByLease(id machine.RequestID, from machine.NodeID, out *machine.Output) bool {
	if n.config.lease == 0 {
		return false
	}
	left := n.lead.lease.Until - n.now
	if left < n.config.lease-left && n.commitIndex == n.log.last() && n.takesEntries() {
		n.add(Entry{Term: n.currentTerm, Kind: NoOp})
	}
	switch {
	case left <= 0:
		return false
	case from == n.id:
		out.Reply(id, ReadAt{n.commitIndex}, 0)
	default:
		n.send(from, ReadResponse{id, n.commitIndex}, out)
	}
	return true
}
