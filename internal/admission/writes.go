package admission

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/machine"
)

// Writes is the admission control of a leaderless service. A write holds its slot
// until its call returns.
type Writes struct {
	host *host.Host
	// timeout, unless it is 0, is how long the service gives an admitted write.
	timeout time.Duration
	// patient has the writes that would wait over twice as long. They start slowly,
	// because they can time out in flight but not in the queue.
	usual, patient *Controller
}

// ForWrites returns the admission control of one group. timeout is that of its
// writes, or 0.
func ForWrites(h *host.Host, g *host.Group, timeout time.Duration) Writes {
	w := Writes{host: h, timeout: timeout}
	w.usual = New(sched.Of(h), Config{Timeout: timeout})
	w.usual.Track("a leaderless service", g.Stopped())
	if timeout > 0 {
		w.patient = New(sched.Of(h), Config{SlowStart: true, Timeout: timeout})
		w.patient.Track("a leaderless service, for patient writes", g.Stopped())
	}
	return w
}

// Write is a write that has been admitted.
type Write struct {
	Permit
	controller *Controller
}

// Enter blocks until a write is admitted. Its error matches machine.ErrNotApplied.
// deadline is as in [Controller.Enter]. Enter fails while this node's log is full.
func (w Writes) Enter(ctx context.Context, deadline time.Time, bytes int) (Write, error) {
	begun := sched.Of(w.host).Now()
	controller := w.usual
	if w.timeout > 0 && (deadline.IsZero() || deadline.Sub(begun) > 2*w.timeout) {
		controller = w.patient
	}
	p, err := controller.Enter(ctx, deadline, bytes)
	if err == nil {
		// Only now, because the log may have filled during the wait.
		if err = CheckRoom(w.host, bytes); err != nil {
			controller.Leave(p, false)
		}
	}
	if err != nil {
		err = outcome.NotApplied(err)
		w.host.Observe(begun, false, err)
	}
	return Write{p, controller}, err
}

// CheckRoom returns an error if a host's log has no room for a write of this size.
func CheckRoom(h *host.Host, bytes int) error {
	cause := h.Internal(private.Key{}).AdmitCommand(bytes)
	if cause == nil {
		return nil
	}
	return fmt.Errorf("%w: node %d: %w", shortage.ErrLogFull, h.Identity().Node, cause)
}

// Leave frees the slot of a write that has returned err.
func (w Writes) Leave(p Write, err error) { p.controller.Finish(p.Permit, err) }

// Do is [host.Runner.Do] for a write that is a single request.
func (w Writes) Do(
	ctx context.Context, deadline time.Time, r *host.Runner, op machine.Op, bytes int,
) (machine.Result, error) {
	ctx, err := r.Enter(ctx) // so that Shutdown waits for the queue
	if err != nil {
		return nil, err
	}
	defer r.Leave()
	p, err := w.Enter(ctx, deadline, bytes)
	if err != nil {
		return nil, err
	}
	result, err := r.Do(ctx, host.Request{Op: op})
	w.Leave(p, err)
	return result, err
}
