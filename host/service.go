package host

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/outcome"
)

// enteredKey is the key of the context value by which Enter marks a call of one runner.
type enteredKey struct{ runner *Runner }

// hasEntered reports whether a context comes from this runner's Enter. Only the public
// methods call it, and pass on the result.
func (r *Runner) hasEntered(ctx context.Context) bool { return ctx.Value(enteredKey{r}) != nil }

// checkOpen returns why the runner takes no request, or nil. entered means that the
// request is part of a call that Enter has begun.
func (r *Runner) checkOpen(entered bool) error {
	if err := r.group.Err(); err != nil {
		return err
	}
	if r.drain.Draining() && !entered {
		return ErrClosed
	}
	return nil
}

// Enter begins a call that makes several requests. Until [Runner.Leave],
// Shutdown waits for the call, and Do accepts requests with the returned
// context. Enter fails with machine.ErrNotApplied once Shutdown has begun or the
// group has stopped; do not call Leave then.
func (r *Runner) Enter(ctx context.Context) (context.Context, error) {
	r.drain.Enter() // first, so that Shutdown sees the call or the call sees Shutdown
	if err := r.checkOpen(r.hasEntered(ctx)); err != nil {
		r.drain.Leave()
		return nil, outcome.NotApplied(err)
	}
	return context.WithValue(ctx, enteredKey{r}, true), nil
}

// Leave ends a call that [Runner.Enter] began.
func (r *Runner) Leave() { r.drain.Leave() }

// Shutdown stops the group gracefully. It rejects new requests with ErrClosed,
// waits for the requests that still have a waiting caller, and closes the
// group. With Config.Dedicated, it also closes the host. If ctx ends first,
// Shutdown stops waiting, closes them at once, and returns the error of ctx.
func (r *Runner) Shutdown(ctx context.Context) error {
	r.drain.Begin()
	r.group.draining.Store(true)
	err := r.drain.Wait(ctx, r.group.Stopped())
	if err != nil {
		err = fmt.Errorf("host: requests were in flight at the shutdown: %w", err)
	}
	if h := r.group.host; h.config.Dedicated {
		err = errors.Join(err, h.Close()) // Group.Close would drop this error
	}
	r.group.Close()
	return err
}

// Err returns nil until the group has stopped. Then it returns the error that
// stopped the host, or ErrClosed if the host has not failed.
func (r *Runner) Err() error {
	select {
	case <-r.group.Stopped():
	default:
		return nil
	}
	if failure := r.group.host.life.Failure(); failure != nil {
		return failure
	}
	return r.group.Err()
}
