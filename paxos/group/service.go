package group

import (
	"context"
	"errors"
	"time"
)

// Shutdown stops the node gracefully: it waits for earlier calls to finish, and
// later calls fail. If ctx ends first, Shutdown stops the node at once.
func (r *Register[T]) Shutdown(ctx context.Context) error {
	// A call may make several requests, so wait for the call and not only for
	// its current request.
	if r.Err() == nil && r.begin(unhurried{ctx}) == nil {
		defer r.end(ctx)
		return r.app.Shutdown(ctx)
	}
	return errors.Join(r.app.Shutdown(ctx), ctx.Err(), r.updates.Overdue())
}

// unhurried hides the deadline of a context from admission control.
type unhurried struct{ context.Context }

func (unhurried) Deadline() (time.Time, bool) { return time.Time{}, false }

// Done returns a channel that is closed when the node has stopped.
func (r *Register[T]) Done() <-chan struct{} { return r.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (r *Register[T]) Err() error { return r.app.Err() }
