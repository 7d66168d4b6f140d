package admission

import (
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Writes is the admission control of a leaderless service. A write holds its slot
// until its call returns.
type Writes struct {
	host       *host.Host
	controller *Controller
}

// ForWrites returns the admission control of one group. timeout is that of its
// writes, or 0.
func ForWrites(h *host.Host, g *host.Group, timeout time.Duration) Writes {
	a := New(sched.Of(h), Config{Patient: true})
	a.gate.window.tuneForWrites(timeout)
	a.gate.surges = true
	a.Track("a leaderless service", g.Stopped())
	return Writes{h, a}
}

// tuneForWrites adapts a window to writes that share their syncs. Very small batches
// waste the disk, and so do large ones, in which writes of one key become siblings. The
// target latency stays near a quarter of the timeout, unless no write has been so fast.
func (w *window) tuneForWrites(timeout time.Duration) {
	w.minLimit, w.smoothing, w.maxBase = smallBatch/2, smallBatch, timeout/8
}

// Enter blocks until a write is admitted. Its error matches machine.ErrNotApplied.
func (w Writes) Enter(ctx context.Context, bytes int) (Permit, error) {
	begun := w.controller.rt.Now()
	p, err := w.controller.Enter(ctx, bytes)
	if errors.Is(err, ErrOverloaded) || errors.Is(err, context.DeadlineExceeded) {
		w.controller.pauseSurges()
	}
	if err != nil {
		err = outcome.NotApplied(err)
		w.host.Observe(begun, false, err)
	}
	return p, err
}

// Leave frees the slot of a write that has returned err.
func (w Writes) Leave(p Permit, err error) {
	measured := err == nil
	if errors.Is(err, machine.ErrUnknown) || errors.Is(err, context.DeadlineExceeded) {
		measured = w.controller.abandon(p)
		if measured {
			w.controller.pauseSurges()
		}
	}
	w.controller.Leave(p, measured)
}

// Do is [host.Runner.Do] for a write that is a single request.
func (w Writes) Do(ctx context.Context, r *host.Runner, op machine.Op, bytes int) (machine.Result, error) {
	ctx, err := r.Enter(ctx) // so that Shutdown waits for the queue
	if err != nil {
		return nil, err
	}
	defer r.Leave()
	p, err := w.Enter(ctx, bytes)
	if err != nil {
		return nil, err
	}
	result, err := r.Do(ctx, host.Request{Op: op})
	w.Leave(p, err)
	return result, err
}

// abandon calls window.abandon.
func (a *Controller) abandon(p Permit) (overdue bool) {
	now := a.rt.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	return p.gate.window.abandon(now, p.slot)
}
