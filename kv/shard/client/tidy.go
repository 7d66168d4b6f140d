package client

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/twopc"
)

// cleanupDelay is how long the cleanup after a commit waits for the next write to
// its shard, to share that write's messages and disk sync. It does not wait if
// a call on this node waits for the shard, if the transaction was retried, or
// if the node has no replica of the shard.
const cleanupDelay = 2 * time.Millisecond

// cleanup holds the requests for one shard that finished transactions have left.
// It is sent after cleanupDelay at the latest, which bounds its size. It counts as
// one of the store's chores until it has been sent.
type cleanup struct {
	requests []shard.Request
	timer    sched.Timer
}

// batched joins requests if all nodes can execute a shard.Batch. A static store does
// not require that, so that its nodes can be downgraded.
func (s *Store) batched(requests []shard.Request) []shard.Request {
	if s.table.Load().Version == 0 {
		return requests
	}
	return shard.Batched(requests)
}

// tidy executes the last requests of transactions in the background. If they are
// contended, none waits for a later write. It returns false, and does nothing, if
// the store is being closed.
func (s *Store) tidy(requests []shard.Request, contended bool) bool {
	if !s.enqueue(requests) {
		return false
	}
	// A call that begins to wait after this check finds the queue, and flushes it.
	for _, r := range requests {
		if contended || !s.mayDelay(r) {
			s.flush(r.Shard)
		}
	}
	return true
}

func (s *Store) enqueue(requests []shard.Request) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closing {
		return false
	}
	for _, r := range requests {
		c := s.untidy[r.Shard]
		if c == nil {
			c = &cleanup{timer: s.rt.AfterFunc(cleanupDelay, func() { s.sendQueued(r.Shard) })}
			s.untidy[r.Shard] = c
			s.chores.Add(s.rt, 1)
		}
		c.requests = append(c.requests, r)
	}
	return true
}

// mayDelay reports whether no call of this process waits for a request. An
// acknowledgment releases no lock. For a decision, only a local replica knows.
func (s *Store) mayDelay(r shard.Request) bool {
	c, _ := r.Command.(shard.Deliver)
	switch m := c.Message.(type) {
	case twopc.Ack:
		return true
	case twopc.Decision:
		route := s.table.Load().routes[r.Shard]
		return m.Outcome == twopc.Committed && route != nil && route.local() != nil && !route.replica.wanted.Load()
	}
	return false
}

// flush ends the delay of a shard's cleanup.
func (s *Store) flush(number int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.untidy[number]; c != nil && c.timer.Stop() {
		s.chores.Go(s.rt, func() {
			s.rt.Yield() // so that other transactions that are about to end can join
			s.sendQueued(number)
		})
	}
}

// dequeue removes a shard's cleanup. If there is one, the caller must execute its
// requests, and then mark the chore as done.
func (s *Store) dequeue(number int) []shard.Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.untidy[number]
	if c == nil {
		return nil
	}
	c.timer.Stop()
	delete(s.untidy, number)
	return c.requests
}

// sendQueued executes a shard's cleanup, unless a write has taken it along.
func (s *Store) sendQueued(number int) {
	if requests := s.dequeue(number); requests != nil {
		defer s.chores.Done(s.rt)
		s.cleanUp(requests)
	}
}

// cleanUp is like try, but queues the follow-up requests while the store is open.
func (s *Store) cleanUp(requests []shard.Request) {
	ctx, cancel := s.rt.WithTimeout(s.life, s.timeout)
	defer cancel()
	if next := s.deliver(deadline.Hide(ctx), requests); !s.tidy(next, false) {
		s.relay(deadline.Hide(ctx), next)
	}
}

// try relays requests for up to Config.Timeout. Then the helpers take over.
func (s *Store) try(requests []shard.Request) {
	ctx, cancel := s.rt.WithTimeout(s.life, s.timeout)
	defer cancel()
	s.relay(deadline.Hide(ctx), requests)
}

// relay executes requests and all their follow-up requests.
func (s *Store) relay(ctx context.Context, requests []shard.Request) {
	for len(requests) > 0 {
		requests = s.deliver(ctx, requests)
	}
}

// deliver executes requests, and returns the follow-up requests in their responses.
// A failed request becomes a recovery task.
func (s *Store) deliver(ctx context.Context, requests []shard.Request) (next []shard.Request) {
	answers, _ := s.sendAll(ctx, s.batched(requests))
	for i := range answers {
		next = append(next, answers[i].Sends...)
	}
	return next
}
