package client

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
)

// Shutdown calls [Store.Close]. Every Tenet service has a Shutdown method.
func (s *Store) Shutdown(ctx context.Context) error { return s.Close(ctx) }

// Done returns a channel that is closed when all local replicas have stopped, or
// when a Store from [Dial] is closed.
func (s *Store) Done() <-chan struct{} {
	if s.node == nil {
		return s.life.Done()
	}
	s.watching.Do(func() {
		s.rt.Go(func() {
			defer close(s.done)
			<-sched.Wait(s.rt, s.node.first.node.Done()) // from then on there are no new replicas
			for _, n := range s.Nodes() {
				<-sched.Wait(s.rt, n.Done())
			}
		})
	})
	return s.done
}

// Err returns nil until [Store.Done] would be closed. After that, it returns the
// reason the first shard's replica stopped.
func (s *Store) Err() error {
	if s.node == nil {
		return s.closed(nil)
	}
	if slices.ContainsFunc(s.Nodes(), func(n *replicated.Node) bool { return n.Err() == nil }) {
		return nil
	}
	return s.node.first.node.Err()
}
