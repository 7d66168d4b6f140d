package client

import (
	"context"

	"github.com/tenet-go/tenet/internal/sched"
)

// Shutdown is [Store.Close], under the name that all services share.
func (s *Store) Shutdown(ctx context.Context) error { return s.Close(ctx) }

// Done returns a channel that is closed when the nodes of all shards have
// stopped.
func (s *Store) Done() <-chan struct{} {
	s.watching.Do(func() {
		s.rt.Go(func() {
			defer close(s.done)
			for _, r := range s.replicas {
				<-sched.Wait(s.rt, r.node.Done())
			}
		})
	})
	return s.done
}

// Err returns why the first shard's node has stopped, or nil while any runs.
func (s *Store) Err() error {
	for _, r := range s.replicas {
		if r.node.Err() == nil {
			return nil
		}
	}
	return s.replicas[0].node.Err()
}
