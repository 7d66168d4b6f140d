package cluster

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// A causal write is lost if its node was removed, and every member reports that it lacks
// the write. A session or a context that has seen it would wait forever. Both halves need
// current evidence: this node's list of members may lack a new one, and a member that is
// down may have the write.

// censusTimeout limits a census. After a failed one, the calls go on waiting.
const censusTimeout = 3 * time.Second

// census is what the members know at a time after the callers have asked for it.
type census struct {
	// done is closed when the other fields are set. They are zero unless it is complete.
	done     chan struct{}
	complete bool
	members  []machine.NodeID
	// removed is plan.Removed.
	removed []machine.NodeID
	// shown has the causal writes of all members.
	shown clock.Vector
}

// censuses lets any number of calls share one census at a time.
type censuses struct {
	// next has not begun yet.
	next   atomic.Pointer[census]
	wanted chan struct{}
}

func newCensus() *census { return &census{done: make(chan struct{})} }

// watchLosses makes causal calls fail if they wait for a lost write.
func (s *Store) watchLosses() {
	s.censuses.next.Store(newCensus())
	s.censuses.wanted = make(chan struct{}, 1)
	s.background.Go(s.rt, s.takeCensuses)
	s.causal.SetLossCheck(private.Key{}, s.findLoss)
}

// takeCensuses runs until the node stops.
func (s *Store) takeCensuses() {
	for {
		select {
		case <-sched.Case(s.rt, s.done):
			return
		case <-sched.Wait(s.rt, s.censuses.wanted):
		}
		c := s.censuses.next.Swap(newCensus())
		s.takeCensus(c)
		close(c.done)
	}
}

func (s *Store) takeCensus(c *census) {
	ctx, cancel := s.rt.WithTimeout(context.Background(), censusTimeout)
	defer cancel()
	// The members come first. A node that has left before this read has handed over its
	// writes to them, and one that leaves later is among them.
	p, err := s.currentPlan(ctx)
	if err != nil {
		return
	}
	members := s.memberIDs()
	shown, err := s.causal.ShownAt(ctx, private.Key{}, members)
	if err != nil {
		return
	}
	c.complete, c.members, c.removed, c.shown = true, members, p.Removed, shown
}

// findLoss describes a lost write among those that this node lacks, or returns nil.
func (s *Store) findLoss(ctx context.Context, missing clock.Vector) error {
	// Most calls wait for a write that is in flight, or during a partition. They need no
	// census, which could show no loss.
	known := census{members: s.memberIDs()}
	if !known.omitsWriter(missing) || len(s.unreachable(known.members)) > 0 {
		return nil
	}
	known.removed = s.plan().Removed
	if s.lostWrite(&known, missing) == nil {
		return nil
	}

	c := s.censuses.next.Load()
	select {
	case s.censuses.wanted <- struct{}{}:
	default:
	}
	select {
	case <-sched.Case(s.rt, c.done):
	case <-sched.Case(s.rt, s.done):
		return nil
	case <-sched.Wait(s.rt, ctx.Done()):
		return nil
	}
	if !c.complete {
		return nil
	}
	return s.lostWrite(c, missing)
}

// omitsWriter reports whether a vector has a write of a node that is not a member.
func (c *census) omitsWriter(v clock.Vector) bool {
	for node := range v.All() {
		if !hasNode(c.members, node) {
			return true
		}
	}
	return false
}

// lostWrite describes a write of a vector that is lost according to a census, or returns nil.
func (s *Store) lostWrite(c *census, v clock.Vector) error {
	for node, count := range v.All() {
		if hasNode(c.members, node) || c.shown.Count(node) >= count {
			continue
		}
		// A node without a name accepts writes before it is added, and passes them on then.
		wasMember := s.named != nil || hasNode(c.removed, node) || hasNode(s.server.Host().Identity().Nodes, node)
		if wasMember {
			return fmt.Errorf("it has seen write %d of node %d, which is no longer a member, and no member has that write", count, node)
		}
	}
	return nil
}

// hasNode is slices.Contains for a node of a vector, which a client may have forged.
func hasNode(ids []machine.NodeID, node uint64) bool {
	return slices.ContainsFunc(ids, func(id machine.NodeID) bool { return uint64(id) == node })
}
