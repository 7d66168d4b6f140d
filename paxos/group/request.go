package group

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/register"
)

func (r *Register[T]) begin(ctx context.Context) error {
	select {
	case sched.Slot(r.app.rt, r.turn) <- struct{}{}:
		return nil
	case <-sched.Wait(r.app.rt, ctx.Done()):
		return fmt.Errorf("group: wait for other requests: %w", outcome.NotApplied(ctx.Err()))
	}
}

func (r *Register[T]) end() { <-sched.Wait(r.app.rt, r.turn) }

// ask makes a request and waits for its response. An error is ErrUnknown if the
// request may still change the register, and machine.ErrNotApplied otherwise.
//
// The machine serves one request at a time, which is the runner's limit. So a
// request waits for an earlier one whose caller has given up.
func (r *Register[T]) ask(ctx context.Context, op machine.Op) (machine.Result, error) {
	reads := op == register.Read{} || op == register.Change{} || op == register.Move{}
	result, err := r.app.Do(ctx, host.Request{Op: op, ReadOnly: reads})
	refused, _ := errors.AsType[host.RefusedError](err)
	switch {
	case result == register.Deleted{}:
		err = outcome.NotApplied(ErrDeleted)
	case result == register.Elsewhere{}:
		err = outcome.NotApplied(ErrElsewhere)
	case unusable(refused.Reason) != nil:
		err = outcome.NotApplied(unusable(refused.Reason))
	case err == nil || refused.Reason != nil: // names op already
		return result, err
	case ctx.Err() != nil && !errors.Is(err, ctx.Err()): // it has only the cause
		err = fmt.Errorf("%w: %w", err, ctx.Err())
	}
	return nil, fmt.Errorf("group: %.200v: %w", op, err)
}

// application is the Register as its host sees it.
type application struct {
	*host.Runner
	rt      *sched.Scheduler
	surveys sync.Map // the channels of those that wait for reports

	id    machine.NodeID
	host  *host.Host
	group *host.Group

	// These belong to the goroutine of the group.
	epoch      uint64 // and membership: what the host was told of
	membership register.Membership
	removed    chan struct{} // if not nil, it is closed when nothing is stored
}

// Stepped implements host.Application.
func (a *application) Stepped(m machine.Machine) {
	n := m.(*register.Node)
	if n.Epoch() != a.epoch || n.Membership() != a.membership {
		a.connect(n)
	}
	if a.removed != nil && !n.Stores() {
		close(a.removed)
		a.removed = nil
	}
}
