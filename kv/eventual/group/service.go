package group

import "context"

// Shutdown stops the node gracefully: it rejects new requests and waits for
// those in flight. If ctx ends first, it stops the node at once. It does not
// wait for Change, or for writes that other nodes have forwarded.
func (s *Store) Shutdown(ctx context.Context) error {
	defer s.Close()
	return s.runner.Shutdown(ctx)
}

// Done returns a channel that is closed when the node has stopped.
func (s *Store) Done() <-chan struct{} { return s.group.Stopped() }

// Err returns why the node has stopped, or nil while it runs.
func (s *Store) Err() error { return s.runner.Err() }
