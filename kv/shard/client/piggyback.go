package client

import (
	"context"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
)

var markPiggybacked = sched.NewMark("shard: cleanup is sent with a later write")

// piggyback is a proposer that takes a shard's queued cleanup along. Each command
// has a log entry of its own, so replicas need no support for it.
//
// The commands may be applied in any order. Cleanup belongs to transactions that have
// ended, so a write that overtakes it at worst finds their locks, and is retried.
type piggyback struct {
	route *route
	log   replicated.BatchDoer
}

// proposerOf returns the proposer for a command. The writes of a running transaction
// take the cleanup along, because its locks may be in their way.
func (r *route) proposerOf(c shard.Command, log replicated.BatchDoer) proposer {
	switch c.(type) {
	case shard.Claim, shard.Prepare, shard.Commit:
		return piggyback{r, log}
	}
	return log
}

// Do implements proposer.
func (p piggyback) Do(ctx context.Context, command string) (string, error) {
	s := p.route.store
	queued := s.batched(s.dequeue(p.route.Number))
	if len(queued) == 0 {
		return p.log.Do(ctx, command)
	}
	s.rt.Reach(markPiggybacked)
	commands := make([]string, 0, len(queued)+1)
	for _, r := range queued {
		commands = append(commands, encode(r.Command))
	}
	// The chore begins before the write, which may outlast it. See awaitWrite.
	var rest []shard.Request
	returned := make(chan struct{})
	defer close(returned)
	s.rt.Go(func() {
		defer s.chores.Done(s.rt)
		if s.awaitWrite(returned) && len(rest) > 0 {
			s.cleanUp(rest)
		}
	})
	results := p.log.DoBatch(ctx, append(commands, command))
	rest = p.followUp(queued, results)
	return results[len(queued)].Value, results[len(queued)].Err
}

// followUp queues the requests in the responses. It returns those that a closing
// store does not queue, and those that have failed, as when the write was canceled.
func (p piggyback) followUp(sent []shard.Request, results []replicated.Result[string]) (rest []shard.Request) {
	var next []shard.Request
	for i, r := range sent {
		if results[i].Err != nil {
			rest = append(rest, r)
		} else if a, err := p.route.hear(results[i].Value); err == nil {
			next = append(next, a.Sends...)
		}
	}
	if p.route.store.tidy(next, false) {
		return rest
	}
	return append(rest, next...)
}

// awaitWrite reports whether a write returns within Config.Timeout. Close waits for
// chores, so none may last as long as the context of a caller.
func (s *Store) awaitWrite(returned <-chan struct{}) bool {
	timer := s.rt.NewTimer(s.timeout)
	defer timer.Stop()
	select {
	case <-sched.Case(s.rt, returned):
		return true
	case <-sched.Case(s.rt, timer.C):
	case <-sched.Wait(s.rt, s.life.Done()):
	}
	return false
}
