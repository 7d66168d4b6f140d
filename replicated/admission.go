package replicated

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/rsm"
)

// A command passes two gates. The session's gate bounds what one node or client
// has on the links to the leader. The leader's gate bounds what all sessions
// together have in the log and in front of Apply. A slot is freed when the
// command completes, not when its caller gives up.

// ErrOverloaded means that Do rejected a command that would have queued too
// long to meet its deadline. The error also matches ErrNotApplied. Retry later,
// or reduce the load.
var ErrOverloaded = errors.New("the cluster is overloaded")

// overloaded is the outcome of an attempt that the leader rejects as late.
// Released nodes and clients ignore the result, and retry.
var overloaded = rsm.Outcome{Kind: rsm.NotApplied, Result: "overloaded"}

// Limits of the leader's queue. A session's queue needs none: it holds only
// calls of Do, which block.
const (
	maxQueued      = 16 << 10
	maxQueuedBytes = 64 << 20
)

// admission makes a gate safe for concurrent use, and supplies the clock.
type admission struct {
	rt   *sched.Scheduler
	mu   sync.Mutex
	gate *gate
	// bounded means that the limits of the leader's queue apply.
	bounded  bool
	rejected atomic.Uint64
}

// permit is a slot and its gate, which reset may have replaced since.
type permit struct {
	slot
	gate *gate
}

// pass admits a command that does not have to wait.
func (a *admission) pass(bytes int) (permit, bool) {
	now := a.rt.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	s, ok := a.gate.pass(now, bytes)
	return permit{s, a.gate}, ok
}

// wait queues a command. decided is called once, possibly before wait returns,
// unless cancel succeeds first. It must not block.
func (a *admission) wait(bytes int, deadline time.Time, decided func(permit, verdict)) (cancel func() bool) {
	now := a.rt.Now()
	a.mu.Lock()
	g := a.gate
	t := &ticket{bytes: bytes, deadline: deadline, decided: func(s slot, v verdict) { decided(permit{s, g}, v) }}
	var ok bool
	switch t.slot, ok = g.pass(now, bytes); {
	case ok:
		t.verdict = admitted
	case a.bounded && (g.queue.Len() >= a.rt.Scale(maxQueued) || g.bytes >= a.rt.Scale(maxQueuedBytes)):
		t.verdict = deferred
	default:
		g.wait(now, t)
	}
	waits := t.verdict == queued
	if waits && a.bounded {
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
		return g.remove(t, deferred)
	}
}

// enter blocks until a command is admitted. It returns ErrOverloaded or the
// context's error.
func (a *admission) enter(ctx context.Context, bytes int) (permit, error) {
	if p, ok := a.pass(bytes); ok {
		return p, nil
	}
	deadline, _ := ctx.Deadline()
	decision := make(chan permit, 1)
	cancel := a.wait(bytes, deadline, func(p permit, _ verdict) { decision <- p })
	var p permit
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

// leave frees a slot. See gate.leave.
func (a *admission) leave(p permit, served bool) {
	now := a.rt.Now()
	a.mu.Lock()
	decided := p.gate.leave(now, p.slot, served)
	if !a.bounded {
		a.rt.Observe(sched.Admitted, p.gate.window.commands)
	}
	a.mu.Unlock()
	a.announce(decided...)
}

// reset defers all queued commands, and forgets those in flight.
func (a *admission) reset() {
	a.mu.Lock()
	decided := a.gate.flush()
	a.gate = newGate(a.rt)
	a.mu.Unlock()
	a.announce(decided...)
}

func (a *admission) announce(tickets ...*ticket) {
	for _, t := range tickets {
		if t.verdict == late {
			a.rt.Reach(markOverloaded)
			a.rejected.Add(1)
		}
		t.decided(t.slot, t.verdict)
	}
}
