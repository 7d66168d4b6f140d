package host

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
)

// drain counts the callers that wait for a response, so that Shutdown can wait
// for them.
type drain struct {
	callers atomic.Int64
	begun   atomic.Bool
	idle    chan struct{} // has a value if callers may have fallen to 0
}

func (d *drain) enter() { d.callers.Add(1) }

func (d *drain) leave() {
	if d.callers.Add(-1) == 0 && d.begun.Load() {
		select {
		case d.idle <- struct{}{}:
		default:
		}
	}
}

// closed returns why the runner takes no request with this context, or nil.
func (r *Runner) closed(ctx context.Context) error {
	if err := r.group.Err(); err != nil || !r.drain.begun.Load() || ctx.Value(&r.drain) != nil {
		return err
	}
	return ErrClosed
}

// Enter begins a call that makes several requests. Until [Runner.Leave],
// Shutdown waits for the call, and Do accepts requests with the returned
// context. Enter fails with machine.ErrNotApplied once Shutdown has begun or the
// group has stopped; do not call Leave then.
func (r *Runner) Enter(ctx context.Context) (context.Context, error) {
	r.drain.enter() // first, so that Shutdown sees the call or the call sees Shutdown
	if err := r.closed(ctx); err != nil {
		r.drain.leave()
		return nil, outcome.NotApplied(err)
	}
	return context.WithValue(ctx, &r.drain, true), nil
}

// Leave ends a call that [Runner.Enter] began.
func (r *Runner) Leave() { r.drain.leave() }

// Shutdown stops the group gracefully. It rejects new requests with ErrClosed,
// waits for the requests that still have a waiting caller, and closes the
// group. With Config.Dedicated, it also closes the host. If ctx ends first,
// Shutdown stops waiting, closes them at once, and returns the error of ctx.
func (r *Runner) Shutdown(ctx context.Context) error {
	r.drain.begun.Store(true)
	r.group.draining.Store(true)
	err := r.awaitCallers(ctx)
	if h := r.group.host; h.config.Dedicated {
		err = errors.Join(err, h.Close())
	}
	r.group.Close()
	return err
}

func (r *Runner) awaitCallers(ctx context.Context) error {
	for r.drain.callers.Load() > 0 {
		select {
		case <-sched.Case(r.rt, r.drain.idle):
		case <-sched.Case(r.rt, r.group.Stopped()):
			return nil
		case <-sched.Wait(r.rt, ctx.Done()):
			return fmt.Errorf("host: requests were in flight at the shutdown: %w", ctx.Err())
		}
	}
	return nil
}

// Err returns nil until the group has stopped. Then it returns the error that
// stopped the host, or ErrClosed if the host has not failed.
func (r *Runner) Err() error {
	select {
	case <-r.group.Stopped():
	default:
		return nil
	}
	if h := r.group.host; h.failed() {
		return h.Err()
	}
	return r.group.Err()
}
