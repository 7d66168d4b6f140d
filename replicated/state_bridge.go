package replicated

import (
	"context"
	"math"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/compare"
	"github.com/tenet-go/tenet/replicated/internal/renumber"
	"github.com/tenet-go/tenet/rsm"
)

// TEMPORARY. This file keeps the names working by which the other files call the
// stateParts. Inline each at its callers, and delete the file.

const (
	noteFormat  = compare.Format
	renumberTag = renumber.Tag
)

// For Server.start. observeVersion stays, and so does resume.

func (s *Server) claim(n *Node) error { return s.checkApplicationName(n) }

func (n *Node) prepareComparing() error {
	n.connectState()
	n.connectBridge()
	return n.checkQuarantine()
}

func (n *Node) prepareRenumbering() func() { return n.renumberGate.Run }
func (n *Node) scrub()                     { n.scrubber.Run() }
func (n *Node) compact()                   { n.checkpoints.Run(n.running) }
func (n *Node) compareResults()            { n.replicas.Run() }

func (n *Node) lacksState() bool { return n.fetcher.Needed() }

func (n *Node) require(ctx context.Context, version uint64) error {
	return n.versions.Require(ctx, version)
}

func (n *Node) receiveNote(from machine.NodeID, o rsm.Outcome) { n.receiveComparison(from, o) }

func (n *Node) awaitRenumbering(ctx context.Context) error { return n.renumberGate.Await(ctx) }

// signal fills a channel of capacity 1, unless it is full. The stateParts do not use it.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// stateBridge has the fields that the other files read. connectBridge shows what each
// stands for.
type stateBridge struct {
	renumbering struct{ holdsBack func() bool }
	comparing   struct {
		urgent chan struct{}
		self   struct{ state struct{ hashing func() bool } }
	}
	snapshots struct {
		taking, reclaiming bridgedValue[bool]
		replaced           bridgedValue[uint64]
		problem, failure   bridgedValue[*string]
	}
}

type bridgedValue[T any] func() T

func (f bridgedValue[T]) Load() T { return f() }

func (n *Node) connectBridge() {
	b := &n.stateBridge
	b.renumbering.holdsBack = n.renumberGate.HoldsBack
	b.comparing.urgent = n.replicas.Urgent()
	b.comparing.self.state.hashing = n.replicas.Hashing
	b.snapshots.taking = n.snapshotTaker.Busy
	b.snapshots.reclaiming = n.reclaimer.Running
	b.snapshots.replaced = n.scrubber.Replaced
	b.snapshots.problem = n.snapshotStore.Problem
	b.snapshots.failure = n.snapshotTaker.Failure
}

// comparing serves the two callers of withComparer. Status becomes
//
//	n.describeReplicas(&s)
//
// and behind, with lagging := n.replicas.Lagging(), becomes
//
//	if last, ok := lagging[f.ID]; ok { f.Match = min(f.Match, last) }
type comparing struct {
	describe func(*Status)
	lagging  map[machine.NodeID]uint64
	hashes   struct{ last uint64 }
}

type bridgedPeer struct{ last, passed, next uint64 }

func (n *Node) withComparer(f func(*comparing)) {
	c := &comparing{describe: n.describeReplicas, lagging: n.replicas.Lagging()}
	c.hashes.last = math.MaxUint64
	f(c)
}

func (c *comparing) peer(id machine.NodeID) *bridgedPeer {
	last, ok := c.lagging[id]
	if !ok {
		return nil
	}
	return &bridgedPeer{last: last}
}
