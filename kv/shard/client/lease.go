package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	single "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
)

var errLeaseAcrossShards = fmt.Errorf("%w: put a key with a lease in a transaction of its own", ErrSeveralShards)

// Lease returns a lease, and renews it until ctx is done or the store is closed.
// Only this Store can put keys with it, and only in a transaction of one shard.
//
// The first such put in a shard grants a copy of the lease there. Each copy expires
// by itself, so the keys of different shards are not deleted atomically. The lease's
// context ends before any of them is, and as soon as one shard misses its renewals.
func (s *Store) Lease(ctx context.Context, ttl time.Duration) (*single.Lease, error) {
	if err := s.ready(ctx); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	l := &lessor{store: s}
	lease, err := single.NewLease(ctx, l, ttl)
	if err != nil {
		cancel(nil)
		return nil, err
	}
	l.life = lease.Context()
	s.lessors.Store(lease.ID(), l)
	stop := s.rt.OnDone(s.life, func() { cancel(replicated.ErrClosed) })
	s.rt.OnDone(l.life, func() {
		s.lessors.Delete(lease.ID())
		stop()
		cancel(nil)
	})
	return lease, nil
}

// lessor manages the copies of one lease. A handoff copies all leases of a shard,
// so every shard that overlaps a covered span has one.
type lessor struct {
	store *Store
	grant kv.Grant
	life  context.Context

	mu sync.Mutex
	// covered has the keys that may be attached. After maxCovered of them it gets
	// the ranges of whole shards.
	covered []kv.Span
	// rounds counts the renewals and revocations that have begun.
	rounds uint64
}

const maxCovered = 64

// Scheduler returns the store's scheduler. sched.Of calls it.
func (l *lessor) Scheduler() *sched.Scheduler { return l.store.rt }

// Do implements single.Lessor.
func (l *lessor) Do(ctx context.Context, action kv.Action) (kv.Answer, error) {
	if grant, ok := action.(kv.Grant); ok {
		l.grant = grant
		return kv.Answer{}, outcome.NotApplied(kv.Command{Do: grant}.Check())
	}
	l.mu.Lock()
	l.rounds++
	covered := l.covered
	l.mu.Unlock()
	_, revokes := action.(kv.Revoke)
	if err := l.everywhere(ctx, covered, action, revokes); errors.Is(err, kv.ErrNoLease) {
		return kv.Answer{}, notApplied(err)
	} else if err != nil {
		return kv.Answer{}, fmt.Errorf("shard: lease: %w", outcome.Unknown(err))
	}
	return kv.Answer{}, nil
}

// everywhere renews or revokes the lease in all shards that overlap the spans.
func (l *lessor) everywhere(ctx context.Context, spans []kv.Span, action kv.Action, revokes bool) error {
	s, done := l.store, map[int]bool{}
	var era uint64
	for retries := 0; ; retries++ {
		t := s.table.Load()
		var requests []shard.Request
		for i := range t.Serving {
			if sh := &t.Serving[i]; !done[sh.Number] && overlaps(sh, spans) {
				requests = append(requests, shard.Request{Shard: sh.Number, Command: shard.Maintain{Action: action}})
			}
		}
		answers, err := s.sendAll(ctx, requests)
		if err != nil {
			return err
		}
		for i, a := range answers {
			if done[requests[i].Shard] = a.Outcome == shard.Done; a.Outcome == shard.Done && !revokes && a.Keys.Err() != nil {
				return a.Keys.Err()
			}
			era = max(era, a.Era)
		}
		if !slices.ContainsFunc(answers, func(a shard.Answer) bool { return a.Outcome != shard.Done }) {
			break
		}
		if err := s.backOff(ctx, t, retries); err != nil {
			return err
		}
	}
	if revokes { // as for any write: no later one may be in an earlier era
		return s.settle(ctx, era)
	}
	return nil
}

func overlaps(sh *directory.Shard, spans []kv.Span) bool {
	return slices.ContainsFunc(spans, func(span kv.Span) bool {
		_, ok := sh.Overlap(span)
		return ok
	})
}

// attach prepares the leases of a transaction's puts.
func (s *Store) attach(ctx context.Context, txn *kv.Txn) error {
	for _, ops := range [...][]kv.Op{txn.Then, txn.Else} {
		for i := range ops {
			var err error
			if o := &ops[i]; o.Kind == kv.KindTxn {
				err = s.attach(ctx, o.Txn)
			} else if o.Lease == 0 {
				continue
			} else if l, ok := s.lessors.Load(o.Lease); ok {
				err = l.(*lessor).cover(ctx, o.Key)
			} else {
				err = fmt.Errorf("%w: lease %d has ended, or is not from this Store", kv.ErrNoLease, o.Lease)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// cover makes later renewals reach the shard of a key. That shard's copy must last
// as long as the others, so cover renews it, and again if it has missed a round.
func (l *lessor) cover(ctx context.Context, key string) error {
	s := l.store
	for retries := 0; l.life.Err() == nil; retries++ {
		t := s.table.Load()
		sh := &t.Serving[t.splits.Of(key)]
		l.mu.Lock()
		covered, rounds := l.covered, l.rounds
		l.mu.Unlock()
		var action kv.Action = l.grant
		if slices.ContainsFunc(covered, func(span kv.Span) bool { return span.Contains(key) }) {
			return nil
		} else if overlaps(sh, covered) {
			action = kv.Renew{Lease: l.grant.Lease} // a grant would hide that the copy has expired
		}
		a, err := s.send(ctx, shard.Request{Shard: sh.Number, Command: shard.Maintain{Action: action}})
		if err == nil && a.Outcome != shard.Done {
			err = s.backOff(ctx, t, retries)
		} else if err == nil {
			if err = a.Keys.Err(); err == nil && l.add(key, sh, rounds) {
				return nil
			}
			// The rounds overtake a long queue. An attempt that waited in it would miss one each time.
			ctx = deadline.Renewal(ctx)
		}
		if err != nil {
			return err
		}
	}
	return fmt.Errorf("%w: %w", kv.ErrNoLease, outcome.Cause(context.Cause(l.life)))
}

// add covers a key, unless a round has begun since the count was rounds.
func (l *lessor) add(key string, sh *directory.Shard, rounds uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	span := kv.Span{Key: key}
	if len(l.covered) >= maxCovered {
		span = sh.Span
	}
	if l.rounds == rounds && !slices.Contains(l.covered, span) {
		l.covered = append(l.covered, span)
	}
	return l.rounds == rounds
}
