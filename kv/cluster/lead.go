package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/ring"
	sharding "github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
)

// pause waits for a time, and reports whether ctx and the node are still running.
func (s *Store) pause(ctx context.Context, d time.Duration) bool {
	timer := s.rt.NewTimer(d)
	defer timer.Stop()
	select {
	case <-sched.Case(s.rt, timer.C):
		return true
	case <-sched.Case(s.rt, ctx.Done()):
	case <-sched.Wait(s.rt, s.done):
	}
	return false
}

func (s *Store) leads() bool {
	leader, _ := s.first.Leader()
	return leader == s.id
}

// lead executes each plan while this node leads the first shard, until the node stops.
func (s *Store) lead() {
	for s.pause(context.Background(), followInterval) {
		for s.leads() && s.leadPlan(s.plan()) {
		}
	}
}

// leadPlan executes a plan until it is replaced or another node leads. It returns
// false if the node has stopped.
func (s *Store) leadPlan(p plan) bool {
	defer s.obstacle.Store(nil)
	var workers sched.WaitGroup
	defer workers.Wait(s.rt)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	if p.Ring != nil {
		workers.Go(s.rt, func() { s.enforce(ctx, p) })
	}
	if s.deadAfter > 0 {
		workers.Go(s.rt, func() { s.replaceDead(ctx, p) })
	}
	if p.Members == nil && len(p.Regions) > 0 {
		workers.Go(s.rt, func() { s.adoptRegions(ctx, p) })
	}
	for s.pause(ctx, followInterval) {
		if !s.leads() || s.shards.Register(private.Key{}).Value() != p.stored {
			return true
		}
	}
	return false
}

// enforce advances a plan until ctx ends.
func (s *Store) enforce(ctx context.Context, p plan) {
	for running := true; running; running = s.pause(ctx, time.Second) {
		switch err := s.advance(ctx, p); {
		case err == nil || ctx.Err() != nil || errors.Is(err, errSuperseded):
			s.obstacle.Store(nil)
		case errors.Is(err, replicated.ErrMembers):
			_ = s.refuse(ctx, p, err) // the next attempt repeats it
		case errors.Is(err, sharding.ErrForeign) || errors.Is(err, errOutsideShard):
			s.resign(ctx)
		default:
			s.reportObstacle(err)
		}
	}
}

// refuse ends a change that a log has rejected, and leaves the ring as it is.
func (s *Store) refuse(ctx context.Context, p plan, reason error) error {
	zones := zonesOf(p.Ring, p.Dead)
	p.Members, p.Leaving, p.Ring, p.Refused = nil, nil, nil, reason.Error()
	if p.ByRegion { // the ring has regions, so only the plan can keep the zones
		status, err := s.eventual.Status(ctx)
		if err != nil {
			return err
		}
		for _, n := range status.Nodes {
			p.Ring = append(p.Ring, ring.Node{ID: n.ID, Zone: zones[n.ID]})
		}
	}
	return s.decide(ctx, p)
}

// advance executes the next phase of a plan, and records that in the log.
func (s *Store) advance(ctx context.Context, p plan) error {
	if p.Members == nil {
		if status, err := s.eventual.Status(ctx); err != nil || sameRing(status.Nodes, p.owners()) {
			return err
		}
		return s.changeRing(ctx, p)
	}
	if s.outsideStaticShard() {
		return errOutsideShard
	}
	if err := s.checkSplits(ctx); err != nil {
		return err
	}
	empty, err := s.migrate(ctx, p)
	if err != nil {
		return err
	}
	if len(empty) > 0 {
		p.Removed = slices.Concat(p.Removed, empty)
		return s.decide(ctx, p)
	}
	if err := s.reconfigure(ctx, p); err != nil || p.removes(s.id) {
		return err
	}
	p.Members, p.Removed = nil, p.Removed[max(len(p.Removed)-keptRemovals, 0):]
	return s.decide(ctx, p)
}

var errOutsideShard = errors.New("this node has not been added to all shards")

// outsideStaticShard reports whether a static shard has yet to admit this node, which
// it cannot do by itself. ReplaceDead can make such a node a voter of the first shard.
func (s *Store) outsideStaticShard() bool {
	return s.shards.Layout().Version == 0 && slices.ContainsFunc(s.shards.Nodes(), func(n *replicated.Node) bool {
		status, err := n.Status()
		return err == nil && status.Joining
	})
}

// resign tries to transfer the leadership of the first shard to a random member.
func (s *Store) resign(ctx context.Context) {
	ctx, cancel := s.rt.WithTimeout(ctx, 2*s.server.Config().ElectionTimeout)
	defer cancel()
	ids := s.memberIDs()
	_ = s.first.Transfer(ctx, ids[s.rt.Rand().IntN(len(ids))]) // the caller retries
}

// reportObstacle records what a change waits for, and logs it unless it is known.
func (s *Store) reportObstacle(err error) {
	if old := s.obstacle.Swap(new(err.Error())); old == nil || *old != err.Error() {
		s.server.Config().Logger.Warn("a membership change is waiting", "error", err)
	}
}
