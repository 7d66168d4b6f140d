package group

import "context"

// Shutdown stops the node gracefully: it rejects new writes and waits for those
// in flight. If ctx ends first, it stops the node at once. A call that is still
// waiting for the writes that its session or Write.Context depends on fails
// with ErrNotApplied.
func (s *Store) Shutdown(ctx context.Context) error { return s.runner.Shutdown(ctx) }

// Done returns a channel that is closed when the node has stopped.
func (s *Store) Done() <-chan struct{} { return s.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (s *Store) Err() error { return s.runner.Err() }
