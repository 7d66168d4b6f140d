// Package admission is the admission control of Tenet's services. All follow one
// rule, whose effects docs/build/load.md describes:
//
//  1. A call starts at once, unless a queue is standing.
//  2. A queue is standing if new calls no longer get through quickly, and more are
//     in progress than can finish within their timeout.
//  3. Then new calls wait in order, and start as earlier ones finish.
//  4. A waiting call is rejected if its turn comes too late for its deadline.
//  5. Once that has happened, so is a call that would wait over 1 s or half of its
//     timeout, until rejections are rare.
//
// A window counts and measures the calls in progress. A gate adds the waiting calls,
// and makes the decisions. A [Controller] makes a gate safe for concurrent use.
package admission

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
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
	// SlowStart is for commands that are safer in the queue than in flight. A log,
	// for example, cannot drop an entry whose caller has gone. The window then always
	// has a limit, which starts small.
	SlowStart bool
	// Timeout, unless it is 0, is how long the service gives an admitted command.
	Timeout time.Duration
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
	return &Controller{rt: rt, config: c, gate: newGate(rt, c)}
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
	gate    *gate
	tooLong bool
}

// TooLong marks the permit of a unit whose commands have queued behind each other. When it
// leaves, the gate takes its latency for that of an overload, and not for the usual one.
func (p Permit) TooLong() Permit {
	p.tooLong = true
	return p
}

// pass admits a command that does not have to wait.
func (a *Controller) pass(bytes int, deadline time.Time) (Permit, bool) {
	now := a.rt.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	g := a.gate
	s, ok := g.pass(now, bytes, deadline)
	return Permit{slot: s, gate: g}, ok
}

// Size is that of a unit that passes a gate: one command, or several that share a log
// entry. Such a unit has one permit, but fills the window as its commands would.
type Size struct {
	Bytes int
	// Further counts the commands after the first.
	Further int
}

// Permits are the permits of commands that were admitted together. They take the
// memory of one, because they differ only in their numbers and sizes.
type Permits struct {
	first Permit
	count int
}

// Len returns the number of commands.
func (ps Permits) Len() int { return ps.count }

// At returns the permit of command i. bytes must be the size that PassAll was given.
func (ps Permits) At(i, bytes int) Permit { return ps.OfUnit(i, Size{Bytes: bytes}) }

// OfUnit is At for the permits of PassUnits.
func (ps Permits) OfUnit(i int, size Size) Permit {
	p := ps.first
	p.number += i
	p.bytes = size.Bytes
	p.further = size.Further
	return p
}

// Part returns the permits from command from up to, but not including, command to.
func (ps Permits) Part(from, to int) Permits {
	ps.first.number += from
	ps.count = to - from
	return ps
}

// Alone returns Permits that consist of p.
func (p Permit) Alone() Permits { return Permits{first: p, count: 1} }

// PassAll admits the first of n commands, up to one that would have to wait.
func (a *Controller) PassAll(n int, bytes func(i int) int) Permits {
	return a.PassUnits(n, func(i int) Size { return Size{Bytes: bytes(i)} })
}

// PassUnits is PassAll for units of any size.
func (a *Controller) PassUnits(n int, sizeOf func(i int) Size) Permits {
	now := a.rt.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	var permits Permits
	for i := range n {
		size := sizeOf(i)
		s, ok := a.gate.pass(now, size.Bytes, time.Time{})
		if !ok {
			break
		}
		s = a.gate.widen(now, s, size.Further)
		if i == 0 {
			permits.first = Permit{slot: s, gate: a.gate}
		}
		permits.count++
	}
	return permits
}

// Group is the commands of one call. Once one of them is queued, the others are rejected
// only if they would miss their deadline. Otherwise a queue at its limit would take the
// first command of each call, and no call would succeed as a whole.
type Group struct {
	// Renews means that the call renews a lease, and may overtake those that wait.
	Renews bool
	queued bool
}

// WaitWith queues a command of a group, which may be nil. decided is called once,
// possibly before WaitWith returns, unless cancel succeeds first. It must not block.
func (a *Controller) WaitWith(group *Group, bytes int, deadline time.Time, decided func(Permit, Verdict)) (cancel func() bool) {
	return a.WaitUnit(group, Size{Bytes: bytes}, deadline, decided)
}

// WaitUnit is WaitWith for a unit of any size.
func (a *Controller) WaitUnit(group *Group, size Size, deadline time.Time, decided func(Permit, Verdict)) (cancel func() bool) {
	now := a.rt.Now()
	a.mu.Lock()
	g := a.gate
	bytes := size.Bytes
	t := &ticket{bytes: bytes, further: size.Further, deadline: deadline, follows: group != nil && group.queued, decided: func(s slot, v Verdict) { decided(Permit{slot: s, gate: g}, v) }}
	t.renews = group != nil && group.Renews
	var ok bool
	switch t.slot, ok = g.pass(now, bytes, deadline); {
	case ok:
		t.slot = g.widen(now, t.slot, t.further)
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
// context's error. A command whose deadline is zero is never rejected as late.
// If the deadline passes before any turn is free, the error is that of the
// context.
func (a *Controller) Enter(ctx context.Context, deadline time.Time, bytes int) (Permit, error) {
	if p, ok := a.pass(bytes, deadline); ok {
		return p, nil
	}
	decision := make(chan Permit, 1)
	cancel := a.WaitWith(nil, bytes, deadline, func(p Permit, _ Verdict) { decision <- p })
	var p Permit
	select {
	case p = <-sched.Case(a.rt, decision):
	case <-sched.Wait(a.rt, ctx.Done()):
		if cancel() {
			return p, fmt.Errorf("earlier commands have not completed: %w", ctx.Err())
		}
		p = <-sched.Wait(a.rt, decision)
	}
	if !p.taken {
		return p, ErrOverloaded
	}
	return p, nil
}

// Leave frees a slot. ok is false if the command was not executed.
func (a *Controller) Leave(p Permit, ok bool) {
	a.LeaveAll(1, func(int) (Permit, bool) { return p, ok })
}

// LeaveAll is Leave for n commands that have completed together.
func (a *Controller) LeaveAll(n int, command func(i int) (_ Permit, ok bool)) {
	a.leave(n, func(i int) (Permit, ending) {
		p, ok := command(i)
		if !ok {
			return p, skipped
		}
		if p.tooLong {
			return p, expired
		}
		return p, served
	})
}

// Finish frees the slot of a call that has returned err.
func (a *Controller) Finish(p Permit, err error) {
	if timedOut(err) {
		a.Expire(p)
	} else {
		a.Leave(p, err == nil)
	}
}

func timedOut(err error) bool {
	return errors.Is(err, machine.ErrUnknown) || errors.Is(err, context.DeadlineExceeded)
}

// Expire frees the slot of a command whose caller has run out of time.
func (a *Controller) Expire(p Permit) {
	a.leave(1, func(int) (Permit, ending) { return p, expired })
}

// Hold returns Finish for a call that may hang. The slot is freed early once no call
// has been served for the duration of silence, since a queue would move.
func (a *Controller) Hold(p Permit, silence time.Duration) (finish func(error)) {
	var timer sched.Timer
	held := true // a.mu guards both
	a.mu.Lock()
	defer a.mu.Unlock()
	timer = a.rt.AfterFunc(silence, func() {
		a.mu.Lock()
		remaining := silence - a.rt.Since(p.gate.served)
		free := held && remaining <= 0
		if free {
			held = false
		} else if held {
			timer.Reset(remaining)
		}
		a.mu.Unlock()
		if free {
			a.Leave(p, false)
		}
	})
	return func(err error) {
		a.mu.Lock()
		free := held
		held = false
		timer.Stop()
		a.mu.Unlock()
		if free {
			a.Finish(p, err)
		}
	}
}

func (a *Controller) leave(n int, command func(i int) (Permit, ending)) {
	var decided []*ticket
	now := a.rt.Now()
	a.mu.Lock()
	for i := range n {
		p, how := command(i)
		decided = append(decided, p.gate.leave(now, p.slot, how)...)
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
	a.gate = newGate(a.rt, a.config)
	a.mu.Unlock()
	a.announce(decided...)
}

func (a *Controller) announce(tickets ...*ticket) {
	for _, t := range tickets {
		if t.verdict == Late {
			if mark := a.config.Rejection; mark != "" {
				a.rt.Reach(mark)
			}
			a.rejected.Add(uint64(1 + t.further))
		}
		t.decided(t.slot, t.verdict)
	}
}
