// Package admission is the admission control of Tenet's services. A [Controller]
// limits the commands in flight to as many as the bottleneck completes with a short
// queue, and rejects those that would wait too long for their deadlines.
package admission

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// ErrOverloaded means that a command would have queued too long to meet its deadline.
var ErrOverloaded = errors.New("the cluster is overloaded")

// Limits of the leader's queue. A session's queue needs none: it holds only
// calls of Do, which block.
const (
	maxQueued      = 16 << 10
	maxQueuedBytes = 64 << 20
)

// Config configures a Controller.
type Config struct {
	// Bounded means that the limits of the leader's queue apply.
	Bounded bool
	// MaxCommands, unless it is 0, caps the window.
	MaxCommands uint64
	// Patient means that a burst which fits into its deadlines is served in full.
	Patient bool
	// Rejection, unless it is empty, is reached for each command that is Late.
	Rejection sched.Mark
}

// Controller makes a gate safe for concurrent use, and supplies the clock.
type Controller struct {
	rt       *sched.Scheduler
	config   Config
	mu       sync.Mutex
	gate     *gate
	rejected atomic.Uint64
}

// New returns a Controller without commands.
func New(rt *sched.Scheduler, c Config) *Controller {
	a := &Controller{rt: rt, config: c}
	a.replaceGate()
	return a
}

func (a *Controller) replaceGate() {
	a.gate = newGate(a.rt)
	a.gate.window.maxCommands = a.config.MaxCommands
	a.gate.patient = a.config.Patient
}

// Track tells a simulation what an idle owner must have given back.
func (a *Controller) Track(owner string, stopped <-chan struct{}) {
	a.rt.Track("bytes queued at "+owner, stopped, func() int { return a.gate.bytes })
	a.rt.Track("commands in the window of "+owner, stopped, func() int { return a.gate.window.commands })
	a.rt.Track("bytes in the window of "+owner, stopped, func() int { return a.gate.window.bytes })
}

// Rejected returns the number of commands that were Late.
func (a *Controller) Rejected() uint64 { return a.rejected.Load() }

// Permit is a slot and its gate, which Reset may have replaced since.
type Permit struct {
	slot
	gate *gate
}

// Pass admits a command that does not have to wait.
func (a *Controller) Pass(bytes int) (Permit, bool) {
	now := a.rt.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	s, ok := a.gate.pass(now, bytes)
	return Permit{s, a.gate}, ok
}

// PassAll admits the first of n commands, up to one that would have to wait, and
// appends their permits.
func (a *Controller) PassAll(permits []Permit, n int, bytes func(i int) int) []Permit {
	now := a.rt.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	for i := range n {
		s, ok := a.gate.pass(now, bytes(i))
		if !ok {
			break
		}
		permits = append(permits, Permit{s, a.gate})
	}
	return permits
}

// Wait queues a command. decided is called once, possibly before Wait returns,
// unless cancel succeeds first. It must not block.
func (a *Controller) Wait(bytes int, deadline time.Time, decided func(Permit, Verdict)) (cancel func() bool) {
	return a.WaitWith(nil, bytes, deadline, decided)
}

// Group is the commands of one call. Once one of them is queued, the others are rejected
// only if they would miss their deadline. Otherwise a queue at its limit would take the
// first command of each call, and no call would succeed as a whole.
type Group struct{ queued bool }

// WaitWith is Wait for a command of a group, which may be nil.
func (a *Controller) WaitWith(group *Group, bytes int, deadline time.Time, decided func(Permit, Verdict)) (cancel func() bool) {
	now := a.rt.Now()
	a.mu.Lock()
	g := a.gate
	t := &ticket{bytes: bytes, deadline: deadline, follows: group != nil && group.queued, decided: func(s slot, v Verdict) { decided(Permit{s, g}, v) }}
	var ok bool
	switch t.slot, ok = g.pass(now, bytes); {
	case ok:
		t.verdict = Admitted
	case a.config.Bounded && (g.queue.Len() >= a.rt.Scale(maxQueued) || g.bytes >= a.rt.Scale(maxQueuedBytes)):
		t.verdict = Deferred
	default:
		g.wait(now, t)
	}
	waits := t.verdict == queued
	if waits && group != nil {
		group.queued = true
	}
	if waits && a.config.Bounded {
		a.rt.Observe(sched.Queued, g.queue.Len())
		a.rt.Observe(sched.QueuedBytes, g.bytes-bytes)
	}
	a.mu.Unlock()
	if !waits {
		a.announce(t)
	}
	return func() bool {
		a.mu.Lock()
		defer a.mu.Unlock()
		return g.remove(t, Deferred)
	}
}

// Enter blocks until a command is admitted. It returns ErrOverloaded or the
// context's error.
func (a *Controller) Enter(ctx context.Context, bytes int) (Permit, error) {
	if p, ok := a.Pass(bytes); ok {
		return p, nil
	}
	deadline, _ := ctx.Deadline()
	decision := make(chan Permit, 1)
	cancel := a.Wait(bytes, deadline, func(p Permit, _ Verdict) { decision <- p })
	var p Permit
	select {
	case p = <-sched.Case(a.rt, decision):
	case <-sched.Wait(a.rt, ctx.Done()):
		if cancel() {
			return p, fmt.Errorf("earlier commands have not completed: %w", ctx.Err())
		}
		p = <-sched.Wait(a.rt, decision)
	}
	if p.position == 0 {
		return p, ErrOverloaded
	}
	return p, nil
}

// Leave frees a slot. See gate.leave.
func (a *Controller) Leave(p Permit, served bool) {
	a.LeaveAll(1, func(int) (Permit, bool) { return p, served })
}

// LeaveAll is Leave for n commands that have completed together.
func (a *Controller) LeaveAll(n int, command func(i int) (_ Permit, served bool)) {
	var decided []*ticket
	now := a.rt.Now()
	a.mu.Lock()
	for i := range n {
		p, served := command(i)
		decided = append(decided, p.gate.leave(now, p.slot, served)...)
		if !a.config.Bounded {
			a.rt.Observe(sched.Admitted, p.gate.window.commands)
		}
	}
	a.mu.Unlock()
	a.announce(decided...)
}

// Reset defers all queued commands, and forgets those in flight.
func (a *Controller) Reset() {
	a.mu.Lock()
	decided := a.gate.flush()
	a.replaceGate()
	a.mu.Unlock()
	a.announce(decided...)
}

func (a *Controller) announce(tickets ...*ticket) {
	for _, t := range tickets {
		if t.verdict == Late {
			if mark := a.config.Rejection; mark != "" {
				a.rt.Reach(mark)
			}
			a.rejected.Add(1)
		}
		t.decided(t.slot, t.verdict)
	}
}
