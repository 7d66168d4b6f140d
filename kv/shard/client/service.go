package client

import (
	"context"

	"github.com/tenet-go/tenet/internal/sched"
)

// Shutdown calls [Store.Close]. Every Tenet service has a Shutdown method.
func (s *Store) Shutdown(ctx context.Context) error { return s.Close(ctx) }

// Done returns a channel that is closed when the local replicas of all shards
// have stopped.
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

// Err returns nil while the local replica of any shard is running. After that,
// it returns the reason the first shard's replica stopped.
func (s *Store) Err() error {
	for _, r := range s.replicas {
		if r.node.Err() == nil {
			return nil
		}
	}
	return s.replicas[0].node.Err()
}
