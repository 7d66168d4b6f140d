package client

import (
	"context"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/kv/shard"
)

// batches reports whether all nodes can execute a shard.Batch. A static store does
// not require that, so that its nodes can be downgraded.
func (s *Store) batches() bool { return s.table.Load().Version > 0 }

// tidy executes the last requests of a transaction in the background. Those of
// transactions that end at the same moment share a goroutine and a log entry.
func (s *Store) tidy(requests []shard.Request) {
	if !s.batches() {
		s.spawn(&s.chores, func() { s.try(requests) })
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing {
		return
	}
	for _, r := range requests {
		if s.untidy[r.Shard] = append(s.untidy[r.Shard], r); len(s.untidy[r.Shard]) > 1 {
			continue
		}
		s.chores.Go(s.rt, func() {
			s.rt.Yield() // so that others who are about to end can join
			s.mu.Lock()
			all := s.untidy[r.Shard]
			delete(s.untidy, r.Shard)
			s.mu.Unlock()
			s.try(all)
		})
	}
}

// try relays requests for up to Config.Timeout. Then the helpers take over.
func (s *Store) try(requests []shard.Request) {
	ctx, cancel := s.rt.WithTimeout(s.life, s.timeout)
	defer cancel()
	s.relay(deadline.Hide(ctx), requests)
}

// relay executes requests and the follow-up requests in their responses. A
// failed request becomes a recovery task.
func (s *Store) relay(ctx context.Context, requests []shard.Request) {
	for len(requests) > 0 {
		if s.batches() {
			requests = shard.Batched(requests)
		}
		answers, _ := s.sendAll(ctx, requests)
		requests = nil
		for i := range answers {
			requests = append(requests, answers[i].Sends...)
		}
	}
}
