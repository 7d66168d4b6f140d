package group

import (
	"context"
	"errors"
)

// Shutdown stops the node gracefully: it waits for earlier calls to finish, and
// later calls fail. If ctx ends first, Shutdown stops the node at once.
func (r *Register[T]) Shutdown(ctx context.Context) error {
	// A call may make several requests, so wait for the call and not only for
	// its current request.
	if r.Err() == nil && r.begin(ctx) == nil {
		defer r.end()
		return r.app.Shutdown(ctx)
	}
	return errors.Join(r.app.Shutdown(ctx), ctx.Err())
}

// Done returns a channel that is closed when the node has stopped.
func (r *Register[T]) Done() <-chan struct{} { return r.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (r *Register[T]) Err() error { return r.app.Err() }
