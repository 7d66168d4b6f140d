package multipaxos

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// Leased is a Protocol whose leaders answer reads without messages while they have
// a lease (Chandra, Griesemer and Redstone, "Paxos Made Live", 2007, section 5.2).
// It is a machine.Clocked. The host must read the clock after an input has arrived.
type Leased struct{ *Protocol }

// ReadsClock marks the protocol as a machine.Clocked.
func (*Leased) ReadsClock() {}

// NewLeased returns the protocol of a cluster with leases. All nodes must have the
// same lease.
//
// A node that answers a heartbeat helps no other node to lead for the time lease.
// The leader relies on that for lease minus drift, from before it sent the
// heartbeat. So reads are linearizable if, while any clock advances by lease, every
// other one advances by at least lease minus drift. If not, a read can be stale.
// The log itself never depends on clocks.
func NewLeased(c Config, lease, drift time.Duration) (*Leased, error) {
	p, err := New(c)
	if err != nil {
		return nil, err
	}
	if drift < 0 || drift >= lease || lease > p.config.ElectionTimeout {
		return nil, fmt.Errorf("multipaxos: configuration: the lease is %v and the drift %v, expected 0 <= drift < lease <= ElectionTimeout, which is %v",
			lease, drift, p.config.ElectionTimeout)
	}
	p.config.lease, p.config.drift = lease, drift
	return &Leased{p}, nil
}

// Grant is what binds an acceptor, by its own clock.
type Grant struct {
	// To is the ballot of the last heartbeat, whose lease lasts until Until. Its
	// leader can give it up.
	To    paxos.Ballot
	Until time.Duration
	// Earlier is when all other leases have ended.
	Earlier time.Duration
	// Unknown says that the node has not read its clock since it has started.
	Unknown bool
}

// Lease is what a leader relies on, by its own clock.
type Lease struct {
	// Until is when the lease ends.
	Until time.Duration
	// Round is the round that extends it to Next if a quorum answers, or 0.
	Round uint64
	Next  time.Duration
	// Released says that the leader has told another node to take over. That message
	// can arrive at any time, so there is no lease in this ballot any more.
	Released bool
}

// startTimeout reads the clock after a start (action StartTimeout in
// spec/multipaxos/MultiPaxos.tla). Grants are not written, so the node assumes that
// it has just made one.
func (n *Node) startTimeout(out *machine.Output) {
	if !n.grant.Unknown {
		return
	}
	out.Action = ActionStartTimeout
	n.grant.Unknown, n.grant.Earlier = false, n.now+n.config.lease
}

// grantLease binds the node to the leader of the promised ballot.
func (n *Node) grantLease() {
	if n.config.lease == 0 {
		return
	}
	g := &n.grant
	if g.To != n.promised {
		g.To, g.Earlier = n.promised, max(g.Earlier, g.Until)
	}
	g.Until = n.now + n.config.lease
}

// bound reports whether a lease keeps the node from promising. released is a ballot
// whose leader has given up its own.
func (n *Node) bound(released paxos.Ballot) bool {
	g := &n.grant
	return g.Unknown || n.now < g.Earlier || n.now < g.Until && g.To != released
}

// askForLease begins a round that extends the lease, unless one is under way.
func (n *Node) askForLease() {
	l := n.lead
	if n.config.lease == 0 || l.lease.Round != 0 {
		return
	}
	l.reads.Round++
	l.lease.Round, l.lease.Next = l.reads.Round, n.now+n.config.lease-n.config.drift
	n.extendLease()
}

// extendLease extends the lease if a quorum of phase 2 has answered its round (P21
// in mutants/scenarios.md).
func (n *Node) extendLease() {
	if l := &n.lead.lease; l.Round != 0 && n.confirmed(l.Round) {
		l.Until, l.Round, l.Next = l.Next, 0, 0
	}
}

// Lease says that index is the answer to a read that begins while the node's clock
// is below until: no other node can lead, and all that phase 1 has found is chosen.
// until is 0 without a lease. A host that answers reads by itself must ask again
// after each step, before any effect of that step is carried out.
func (n *Node) Lease() (index uint64, until time.Duration) {
	l := n.lead
	if l == nil || l.lease.Released || n.chosen < l.start {
		return 0, 0
	}
	return n.chosen, l.lease.Until
}

func (g *Grant) appendTo(b []byte) []byte {
	return wire.AppendBool(wire.AppendUint(wire.AppendUint(g.To.AppendTo(b), uint64(g.Until)), uint64(g.Earlier)), g.Unknown)
}

func (l *Lease) appendTo(b []byte) []byte {
	return wire.AppendBool(wire.AppendUint(wire.AppendUint(wire.AppendUint(b, l.Round), uint64(l.Until)), uint64(l.Next)), l.Released)
}
