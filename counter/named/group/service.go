package group

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/counter/internal/named"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// stageTimeout bounds the wait for the calls in flight, and that for the peers.
const stageTimeout = 4 * time.Second

// Shutdown stops the node gracefully; it stays a member. It rejects new calls,
// waits for those in flight, gives its rights to a peer, and waits up to 4 s for
// the reachable peers to store its updates. If none does, it logs a warning, and
// returns no error for that. If ctx ends first, it stops the node at once.
func (c *Counters) Shutdown(ctx context.Context) error {
	c.stopping.Store(true)
	hasCluster := c.host.Internal(private.Key{}).Waiting() == nil
	if hasCluster && c.group.Err() == nil && !c.handOver(ctx) {
		c.config.Logger.Warn("no peer has confirmed this node's last counter updates: restart the node to pass them on")
	}
	defer c.background.Wait(c.rt)
	return c.runner.Shutdown(ctx)
}

// handOver reports whether a peer has all updates of this node.
func (c *Counters) handOver(ctx context.Context) bool {
	stage := func(condition func(*named.Node) bool) bool {
		ctx, cancel := c.rt.WithTimeout(ctx, stageTimeout)
		defer cancel()
		return c.tick(ctx) == nil && c.await(ctx, condition) == nil
	}
	idle := stage(func(*named.Node) bool { return c.callers.Load() == 0 })
	c.runner.Post(named.Drain)
	var confirmed atomic.Bool
	stage(func(n *named.Node) bool {
		over, stored := n.Drained()
		confirmed.Store(stored)
		return over
	})
	return idle && confirmed.Load()
}

// Done returns a channel that is closed when the node has stopped.
func (c *Counters) Done() <-chan struct{} { return c.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (c *Counters) Err() error { return c.runner.Err() }

// Health reports the node's readiness, problems and metrics. The node is ready
// while it accepts updates of unbounded counters, for which it needs no peer.
// For that, it must be an active member, and must not have detected an old copy
// of its disk.
func (c *Counters) Health(ctx context.Context) host.Health {
	var problems atomic.Pointer[[]string] // the check may run after a timeout
	health := c.group.Health(ctx, func(m machine.Machine) error {
		if c.stopping.Load() {
			return host.ErrClosed
		}
		n := m.(*named.Node)
		problems.Store(new(c.problems(n)))
		return n.Ready()
	})
	if found := problems.Load(); found != nil {
		health.Problems = append(health.Problems, *found...)
	}
	return health
}

func (c *Counters) problems(n *named.Node) (problems []string) {
	if ids := n.Unreachable(); len(ids) > 0 {
		problems = append(problems, fmt.Sprintf("nodes %v do not respond, so their rights are unavailable: restart or evict them", ids))
	}
	if n.Ready() == nil && !n.Settled() {
		problems = append(problems, "not all members have synchronized since the last start or membership change, so some rights may be unavailable")
	}
	if err := n.ClockProblem(); err != nil {
		problems = append(problems, err.Error())
	}
	if n.Len() >= c.config.MaxCounters {
		problems = append(problems, fmt.Sprintf("the node has %d counters, and creates no more: raise MaxCounters", n.Len()))
	}
	return problems
}
