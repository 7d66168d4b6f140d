package group

import (
	"context"
	"errors"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/running"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Shutdown stops the node gracefully: it rejects new requests and waits for
// those in flight. While a peer is connected, it also waits up to 5 s for a peer
// to merge this node's updates. If ctx ends first, it stops the node at once.
// If no peer confirms the updates, it logs a warning. A result of nil does not
// mean that a peer has them.
//
// If ctx has ended and Config.Changed has blocked for 5 s, Shutdown returns an error
// that says so, and finishes in the background.
func (c *Counter) Shutdown(ctx context.Context) error {
	c.stopping.Store(true)
	return running.Await(ctx, sched.Of(c.host), func() error { return c.stop(ctx) }, c.calls)
}

func (c *Counter) stop(ctx context.Context) error {
	if len(c.host.Identity().Nodes) > 1 && c.group.Err() == nil {
		if err := c.handOver(ctx); err != nil {
			c.logger.Warn("no peer has confirmed this node's last counter updates: restart the node to pass them on", "error", err)
		}
	}
	return c.runner.Shutdown(ctx)
}

// Done returns a channel that is closed when the node has stopped.
func (c *Counter) Done() <-chan struct{} { return c.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (c *Counter) Err() error { return c.runner.Err() }

// Health reports the node's readiness, problems and metrics. The node is ready
// while it accepts updates, for which it needs no peer.
// It is not ready once it is retired, has detected an old copy of its disk, or
// if a majority has another Config.Bounded.
func (c *Counter) Health(ctx context.Context) host.Health {
	health := c.group.Health(ctx, func(m machine.Machine) error {
		if c.stopping.Load() {
			return host.ErrClosed
		}
		if err := m.(*counter.Node).Check(counter.Add{Amount: 1}); !errors.Is(err, counter.ErrOverflow) {
			return err
		}
		return nil
	})
	health.Fail(c.calls.Overdue())
	if outvoted, err := c.agreement.conflict(); outvoted {
		health.Fail(err)
	} else if err != nil {
		health.Problems = append(health.Problems, err.Error())
	}
	return health
}
