// Package running keeps track of the calls that a service has made into code that it
// does not control. Go cannot interrupt a call that never returns, but the service can
// name it in its health report, and need not wait for it forever at a shutdown.
package running

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/internal/sched"
)

// Limit is how long a call may take before it is overdue.
const Limit = 5 * time.Second

// pollInterval is how often Await looks for an overdue call.
const pollInterval = 100 * time.Millisecond

// keptSlots is how many calls can begin without an allocation after an idle time.
const keptSlots = 16

// Calls has the calls in progress. It is safe for concurrent use.
type Calls struct {
	rt    *sched.Scheduler
	party string

	mu    sync.Mutex
	slots []call
	free  []Ticket
}

// call is a call in progress, or a free slot if it has no name.
type call struct {
	name  string
	begun time.Time
}

// Ticket identifies a call until its end.
type Ticket int

// InApplication returns a set for calls of a user's functions.
func InApplication(rt *sched.Scheduler) *Calls { return &Calls{rt: rt, party: "application"} }

// OnDisk returns a set for operations on files.
func OnDisk(rt *sched.Scheduler) *Calls { return &Calls{rt: rt, party: "disk"} }

// Begin notes a call. The name is that of the function as its author knows it.
func (c *Calls) Begin(name string) Ticket {
	begun := call{name: name, begun: c.rt.Now()}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.free) == 0 {
		c.slots = append(c.slots, begun)
		return Ticket(len(c.slots) - 1)
	}
	t := c.free[len(c.free)-1]
	c.free = c.free[:len(c.free)-1]
	c.slots[t] = begun
	return t
}

// End notes that a call has returned.
func (c *Calls) End(t Ticket) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.slots[t] = call{}
	c.free = append(c.free, t)
	if len(c.free) < len(c.slots) {
		return
	}
	// No call is left. The slots of a burst are not kept.
	c.slots, c.free = c.slots[:0], c.free[:0]
	if cap(c.slots) > keptSlots {
		c.slots, c.free = nil, nil
	}
}

// Run is [callback.Run] between Begin and End.
func (c *Calls) Run(name string, f func() error) error {
	defer c.End(c.Begin(name))
	return callback.Run(name, f)
}

// Overdue returns an error that names the oldest call, if that has taken [Limit].
func (c *Calls) Overdue() error { return c.LongerThan(Limit) }

// LongerThan is Overdue with another limit.
func (c *Calls) LongerThan(limit time.Duration) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var oldest call
	for _, s := range c.slots {
		if s.name != "" && (oldest.name == "" || s.begun.Before(oldest.begun)) {
			oldest = s
		}
	}
	took := c.rt.Since(oldest.begun)
	if oldest.name == "" || took < limit {
		return nil
	}
	return fmt.Errorf("the %s's %s has not returned for %v", c.party, oldest.name, took.Round(100*time.Millisecond))
}

// ErrStillStopping is part of the error of an [Await] that has given up.
var ErrStillStopping = errors.New("the shutdown finishes when it does")

// Await calls stop, and returns its error. If ctx has ended and a call is overdue, Await
// returns an error that names the call instead, and stop continues in the background.
func Await(ctx context.Context, rt *sched.Scheduler, stop func() error, sets ...*Calls) error {
	stopped := make(chan error, 1)
	rt.Go(func() { stopped <- stop() })
	select {
	case err := <-sched.Case(rt, stopped):
		return err
	case <-sched.Wait(rt, ctx.Done()):
	}
	poll := rt.NewTicker(pollInterval)
	defer poll.Stop()
	for {
		select {
		case err := <-sched.Case(rt, stopped):
			return err
		case <-sched.Wait(rt, poll.C):
		}
		for _, calls := range sets {
			if err := calls.Overdue(); err != nil {
				return fmt.Errorf("%w, and %w", err, ErrStillStopping)
			}
		}
	}
}

// IsPanic reports whether err is the error of Run for a panic, and not one that the
// function has returned. That one may wrap a panic in another service.
func IsPanic(err error) bool {
	_, is := err.(*callback.Panic) //nolint:errorlint // see above
	return is
}

// WithStack adds the stack trace to the error for a panic that stops a node. It
// returns other errors unchanged.
func WithStack(err error) error {
	if p, is := errors.AsType[*callback.Panic](err); is {
		return fmt.Errorf("%w\n%s", err, p.Stack)
	}
	return err
}
