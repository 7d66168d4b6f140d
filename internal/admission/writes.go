package admission

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Writes is the admission control of a leaderless service. A write holds its slot
// until its call returns.
type Writes struct {
	host    *host.Host
	timeout time.Duration
	// A write whose caller would wait beyond timeout passes patient instead of prompt.
	// In flight it can time out with an unknown outcome, but in the queue it cannot.
	prompt, patient *Controller
}

// ForWrites returns the admission control of one group. timeout is how long the
// service gives an admitted write, or 0 for no limit.
func ForWrites(h *host.Host, g *host.Group, timeout time.Duration) Writes {
	rt := sched.Of(h)
	w := Writes{
		host: h, timeout: timeout,
		prompt:  New(rt, Config{Timeout: timeout}),
		patient: New(rt, Config{Timeout: timeout, SlowStart: true}),
	}
	w.prompt.Track("a leaderless service", g.Stopped())
	w.patient.Track("a leaderless service, for patient writes", g.Stopped())
	return w
}

// Enter blocks until a write is admitted. Its error matches machine.ErrNotApplied.
func (w Writes) Enter(ctx context.Context, bytes int) (Permit, error) {
	begun := w.prompt.rt.Now()
	controller := w.prompt
	if deadline, ok := ctx.Deadline(); w.timeout > 0 && (!ok || deadline.Sub(begun) > w.timeout) {
		controller = w.patient
	}
	p, err := controller.Enter(ctx, bytes)
	if err != nil {
		err = outcome.NotApplied(err)
		w.host.Observe(begun, false, err)
	}
	return p, err
}

// Leave frees the slot of a write that has returned err.
func (w Writes) Leave(p Permit, err error) { p.controller.Finish(p, err) }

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
