package group

import (
	"context"
	"sync"
	"time"

	"github.com/tenet-go/tenet/benor"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
)

// A decision that lacks a majority must not hold up others. It leaves the window when
// the disk has been idle for maxIdle, or has completed maxSyncs, so is not what it waits for.
const maxIdle, maxSyncs = 100 * time.Millisecond, 64

// proposals is the window that the decisions of a host share.
type proposals struct {
	mu     sync.Mutex
	window window
}

type proposalsKey struct{}

func proposalsOf(h *host.Host) *proposals {
	return h.Internal(private.Key{}).Shared(proposalsKey{}, new(proposals)).(*proposals)
}

func (p *proposals) update(f func(*window)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f(&p.window)
}

// propose submits a value once it is admitted, and reports whether it has. A proposal
// without a deadline is never in vain, and does not wait.
func (d *Decision) propose(ctx context.Context, yes bool) (proposed bool) {
	deadline, limited := ctx.Deadline()
	if !limited || d.proposed.Load() {
		return d.submit(ctx, yes)
	}
	var t *ticket
	d.proposals.update(func(w *window) { t = w.enter() })
	defer d.proposals.update(func(w *window) { w.leave(t) })
	if !await(ctx, d, t.admitted) || !d.submit(ctx, yes) {
		return false
	}
	begun := d.rt.Now()
	d.awaitDisk(ctx)
	d.proposals.update(func(w *window) { w.measure(t, d.rt.Since(begun), deadline.Sub(begun)) })
	return true
}

func (d *Decision) submit(ctx context.Context, yes bool) bool {
	return ctx.Err() == nil && !d.proposed.Swap(true) && d.group.Request(0, benor.Propose{Value: value(yes)})
}

// awaitDisk returns when the decision no longer waits for the disk, or Propose can return.
func (d *Decision) awaitDisk(ctx context.Context) {
	ticker := d.rt.NewTicker(maxIdle)
	defer ticker.Stop()
	first := d.host.Log().Syncs
	for syncs := first; await(ctx, d, ticker.C); {
		log := d.host.Log()
		if log.Writing == 0 && log.Syncs == syncs || log.Syncs-first >= maxSyncs {
			return
		}
		syncs = log.Syncs
	}
}

// await receives from c. It returns false if Propose can return first.
func await[T any](ctx context.Context, d *Decision, c <-chan T) bool {
	select {
	case <-sched.Case(d.rt, c):
		return true
	case <-sched.Case(d.rt, d.decided):
	case <-sched.Case(d.rt, d.group.Stopped()):
	case <-sched.Wait(d.rt, ctx.Done()):
	}
	return false
}
