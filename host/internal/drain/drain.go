// Package drain counts the callers that wait for a response, so that a shutdown can wait
// for them.
package drain

import (
	"context"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/sched"
)

// Counter is safe for concurrent use.
type Counter struct {
	rt       *sched.Scheduler
	callers  atomic.Int64
	draining atomic.Bool
	idle     chan struct{} // has a value if callers may have fallen to 0
}

// New returns a Counter without callers.
func New(rt *sched.Scheduler) *Counter { return &Counter{rt: rt, idle: make(chan struct{}, 1)} }

// Enter adds a caller.
func (c *Counter) Enter() { c.callers.Add(1) }

// Leave removes a caller.
func (c *Counter) Leave() {
	left := c.callers.Add(-1)
	if left != 0 || !c.Draining() {
		return
	}
	select {
	case c.idle <- struct{}{}:
	default:
	}
}

// Callers returns the number of callers.
func (c *Counter) Callers() int { return int(c.callers.Load()) }

// Begin begins the shutdown.
func (c *Counter) Begin() { c.draining.Store(true) }

// Draining reports whether Begin was called.
func (c *Counter) Draining() bool { return c.draining.Load() }

// Wait waits until no caller is left, or stopped is closed. It returns the error of ctx if
// that ends first. Call it after Begin.
func (c *Counter) Wait(ctx context.Context, stopped <-chan struct{}) error {
	for c.Callers() > 0 {
		select {
		case <-sched.Case(c.rt, c.idle):
		case <-sched.Case(c.rt, stopped):
			return nil
		case <-sched.Wait(c.rt, ctx.Done()):
			return ctx.Err()
		}
	}
	return nil
}
