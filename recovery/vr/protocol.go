package vr

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
	raftquorum "github.com/tenet-go/tenet/raft/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Strategy selects how a view replicates its log.
type Strategy uint8

const (
	// PrimaryBackup sends entries from the primary to all backups. An entry is
	// committed when a majority has it. All nodes apply it.
	PrimaryBackup Strategy = iota + 1
	// Chain passes entries from the primary, which is the head, from disk to disk
	// to the tail, which commits them. All nodes apply them.
	Chain
	// Replay commits as PrimaryBackup does. Backups only store the log and the
	// primary's snapshots, and replay them when they take over or are read.
	Replay
)

func (s Strategy) String() string {
	if s < PrimaryBackup || s > Replay {
		return fmt.Sprintf("strategy %d", uint8(s))
	}
	return [...]string{"primary-backup", "chain", "replay"}[s-1]
}

// Config configures a cluster, and must be the same on all nodes. Strategy and
// Nodes are required.
type Config struct {
	Strategy Strategy
	// Nodes holds 1 to 64 distinct nonzero node IDs.
	Nodes []machine.NodeID
	// Timeout is how long a node may be silent, at least 1 ms, or 0 for 1 s.
	// Heartbeats are sent ten times as often.
	Timeout time.Duration
	// Detection selects the failure detector. The default is estimate.Fixed
	// with Timeout. For Chen and Phi, use a tenth of Timeout as the Interval.
	Detection estimate.Settings
	// Manual turns detection off. Views then change only by the requests ChangeView
	// and Resign.
	Manual bool

	// Lease is how long a chain member may read locally after it queried a
	// majority, by default a quarter of Timeout. Fence is how long a chain that
	// excludes a node waits before it starts, by default twice Lease. Reads can
	// be stale if one clock runs more than Fence/Lease times as fast as
	// another.
	Lease, Fence time.Duration

	// MessageBytes limits the size of a snapshot part, and of the entries in
	// one message, which always has room for one entry. The default is 256 KiB.
	MessageBytes int
	// PendingBytes is the size of uncommitted entries above which proposals are
	// refused, by default 8 MiB.
	PendingBytes int
}

// ErrConfig is wrapped by all errors from New.
var ErrConfig = errors.New("vr: invalid configuration")

// Protocol makes the nodes of a cluster.
type Protocol struct {
	config    Config
	nodes     raftquorum.Majority
	detection *estimate.Method
}

var (
	_ replog.Protocol = (*Protocol)(nil)
	_ machine.Clocked = (*Protocol)(nil)
)

// beats is the number of heartbeats in Config.Timeout.
const beats = 10

// New returns the protocol for a cluster. If c is invalid, the error lists all
// its problems.
func New(c Config) (*Protocol, error) {
	c.Timeout = cmp.Or(c.Timeout, time.Second)
	c.Lease = cmp.Or(c.Lease, c.Timeout/4)
	c.Fence = cmp.Or(c.Fence, 2*c.Lease)
	c.MessageBytes, c.PendingBytes = cmp.Or(c.MessageBytes, 256<<10), cmp.Or(c.PendingBytes, 8<<20)
	if c.Detection == nil {
		c.Detection = estimate.Fixed{Timeout: c.Timeout}
	}
	detection, err := estimate.New(c.Detection)
	p := &Protocol{c, slices.Compact(slices.Sorted(slices.Values(c.Nodes))), detection}
	check := func(holds bool, format string, args ...any) {
		if !holds {
			err = errors.Join(err, fmt.Errorf(format, args...))
		}
	}
	if err == nil {
		e := detection.Start(0)
		check(e.Deadline() > p.interval(), "Detection suspects after %v, expected more than the %v between two heartbeats", e.Deadline(), p.interval())
	}
	check(PrimaryBackup <= c.Strategy && c.Strategy <= Replay, "Strategy is %d, expected PrimaryBackup, Chain or Replay", c.Strategy)
	check(len(p.nodes) == len(c.Nodes) && len(p.nodes) > 0 && len(p.nodes) <= quorum.MostMembers && p.nodes[0] > 0,
		"Nodes is %v, expected 1 to %d distinct node IDs above 0", c.Nodes, quorum.MostMembers)
	check(c.Timeout >= time.Millisecond, "Timeout is %v, expected at least 1ms", c.Timeout)
	check(0 < c.Lease && c.Lease < c.Fence && c.Fence <= estimate.Longest,
		"Lease is %v and Fence %v, expected 0 < Lease < Fence <= %v", c.Lease, c.Fence, estimate.Longest)
	check(c.MessageBytes > 0 && c.PendingBytes > 0, "MessageBytes is %d and PendingBytes %d, expected 0 or more", c.MessageBytes, c.PendingBytes)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrConfig, err)
	}
	return p, nil
}

// Primary returns the primary of a view: the nodes take turns (VR §4). View 0 has
// none.
func (p *Protocol) Primary(view uint64) machine.NodeID {
	if view == 0 {
		return 0
	}
	return p.nodes[(view-1)%uint64(len(p.nodes))]
}

func (p *Protocol) interval() time.Duration          { return p.config.Timeout / beats }
func (p *Protocol) chained() bool                    { return p.config.Strategy == Chain }
func (p *Protocol) place(id machine.NodeID) int      { return slices.Index(p.nodes, id) }
func (p *Protocol) set(id machine.NodeID) quorum.Set { return 1 << p.place(id) }
func (p *Protocol) isMajority(s quorum.Set) bool     { return s.Len() >= p.nodes.Size() }

// fits reports whether a view can have a chain: a majority, with the primary as its
// head. The chain of other strategies is empty.
func (p *Protocol) fits(view uint64, chain []machine.NodeID) bool {
	if !p.chained() {
		return len(chain) == 0
	}
	var members quorum.Set
	for _, id := range chain {
		if p.nodes.Has(id) {
			members |= p.set(id)
		}
	}
	return members.Len() == len(chain) && p.isMajority(members) && chain[0] == p.Primary(view)
}

// Empty implements machine.Protocol.
func (p *Protocol) Empty(machine.NodeID) machine.Durable { return &Storage{} }

// Recover makes a node from its storage (action Recover in
// spec/recovery/Recovery.tla). A primary does not continue its view: it may
// have sent entries that its own disk has lost.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	if !p.nodes.Has(id) {
		panic(fmt.Sprintf("vr: node %d is not among %v", id, p.nodes))
	}
	out.Action = "Recover"
	n := &Node{p: p, id: id, store: storage.(*Storage).clone()}
	n.durable = n.held()
	if p.config.Strategy != Replay {
		n.execute(out)
	}
	out.SetTimer(HeartbeatTimer)
	if !p.config.Manual {
		n.monitor.peers = make([]peer, len(p.nodes))
		out.SetTimer(WatchTimer)
	}
	return n
}

// ReadsClock implements machine.Clocked.
func (p *Protocol) ReadsClock() {}

// Timeout implements machine.Timed.
func (p *Protocol) Timeout(t machine.Timer) (least, most time.Duration) {
	switch t {
	case FenceTimer:
		return p.config.Fence, p.config.Fence
	case RetryTimer:
		return p.config.Timeout, p.config.Timeout
	}
	return p.interval(), p.interval()
}

// Codec implements replog.Protocol.
func (p *Protocol) Codec() machine.Codec { return Codec{p.config.Strategy} }

// Propose implements replog.Protocol.
func (p *Protocol) Propose(data string) machine.Op { return propose{data} }

// ReadIndex implements replog.Protocol.
func (p *Protocol) ReadIndex() machine.Op { return readIndex{} }

// TakeSnapshot implements replog.Protocol.
func (p *Protocol) TakeSnapshot(s machine.Blob) machine.Op { return takeSnapshot{s} }

// TransferLeadership implements replog.Protocol.
func (p *Protocol) TransferLeadership(to machine.NodeID) machine.Op { return handOver{to} }

// Seed implements replog.Protocol.
func (p *Protocol) Seed(s machine.Blob, term uint64) []machine.Record {
	return (&Storage{view: term, normal: term, commit: s.Index, snapshot: s}).Records()
}

// Survive implements replog.Protocol. It keeps the log that a view change would
// choose, unless another log has committed entries that this one lacks.
func (p *Protocol) Survive(own machine.Durable, others []machine.Durable) ([]machine.Record, error) {
	best, at := own.(*Storage), -1
	for i, other := range others {
		if o := other.(*Storage); best.lacks(o) || !o.lacks(best) && o.Stamp().After(best.Stamp()) {
			best, at = o, i
		}
	}
	if at >= 0 {
		return nil, &replog.BehindError{Other: at}
	}
	return best.Records(), nil
}
