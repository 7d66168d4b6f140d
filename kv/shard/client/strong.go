package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

// ErrSeveralShards means that a call needs a single sequence of revisions but
// spans several shards, each of which has its own sequence.
var ErrSeveralShards = errors.New("the keys span several shards, which do not share revisions")

// Strong returns the store as a [kv.Store]. Its calls are serialized with all
// other transactions, except for Watch and for Get with a nonzero age.
//
// Within one shard, calls work as in package kv/client and use that shard's
// revisions, but there are no leases. Across shards, Txn and Get run as
// transactions and Answer.Revision is 0; Watch and reads at an old revision
// fail with ErrSeveralShards.
func (s *Store) Strong() kv.Store { return strong{s} }

type strong struct{ store *Store }

// Txn implements kv.Store.
func (s strong) Txn(ctx context.Context, txn kv.Txn) (a kv.Answer, err error) {
	if err := (kv.Command{Do: &txn}).Check(); err != nil {
		return a, notApplied(err)
	}
	if _, whole := s.store.splits.Home(&txn); !whole {
		return s.store.conditional(ctx, &txn)
	}
	t := s.store.begin(false)
	err = t.attempts(ctx, func() error {
		a, err = t.commit(ctx, &txn)
		return err
	})
	return a, err
}

// Get implements kv.Store.
func (s strong) Get(ctx context.Context, get kv.Op, age time.Duration) (kv.Answer, error) {
	if err := get.CheckGet(); err != nil {
		return kv.Answer{}, err
	}
	if i, whole := s.store.splits.Within(get.Span); whole {
		if err := s.store.ready(ctx); err != nil {
			return kv.Answer{}, err
		}
		if a, ok := s.store.replicas[i].recent(get, age); ok {
			return a, nil
		}
		if a, err := s.store.begin(true).read(ctx, get); !errors.Is(err, errConflict) {
			return a, err
		}
		// Successive transactions keep the keys locked. A snapshot read has no
		// revision to report, so the read queues with the writers instead.
	}
	return s.Txn(ctx, kv.Txn{Then: []kv.Op{get}})
}

// recent reads the state of this node, if it is known to be no older than age and
// the keys are not locked.
func (r *replica) recent(get kv.Op, age time.Duration) (kv.Answer, bool) {
	var a shard.Answer
	if fresh := r.fresh.Load(); age > 0 && fresh != nil && r.rt.Since(*fresh) <= age {
		r.view(func(s *shard.State) { a, _ = s.Ask(shard.Look{Get: get}) })
	}
	return a.Keys, a.Outcome == shard.Done && a.Keys.Err() == nil
}

// Watch implements kv.Store.
func (s strong) Watch(ctx context.Context, span kv.Span, from uint64) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		if err := s.watch(ctx, span, from, func(c kv.Change) bool { return yield(c, nil) }); err != nil {
			yield(kv.Change{}, fmt.Errorf("shard: watch: %w", err))
		}
	}
}

// watch calls tell for each revision with changes, until it returns false.
func (s strong) watch(ctx context.Context, span kv.Span, from uint64, tell func(kv.Change) bool) error {
	if err := kv.Get(span).CheckGet(); err != nil {
		return err
	}
	i, whole := s.store.splits.Within(span)
	if !whole {
		return ErrSeveralShards
	}
	if err := s.store.ready(ctx); err != nil {
		return err
	}
	if from == 0 {
		now, err := s.Get(ctx, kv.Op{Kind: kv.KindGet, Span: span, Without: kv.WithoutPairs}, 0)
		if err != nil {
			return err
		}
		from = now.Revision + 1
	}
	for {
		var a kv.Answer
		err := s.store.replicas[i].until(ctx, func(state *shard.State) bool {
			a = state.Keys().Changes(kv.Changes{Span: span, From: from})
			from = max(from, a.Revision+1)
			return a.Err() != nil || len(a.Results[0].Pairs) > 0 || a.Revision < state.Keys().Revision()
		})
		if err := errors.Join(err, a.Err()); err != nil {
			return err
		}
		for pairs := a.Results[0].Pairs; len(pairs) > 0; {
			n := 1
			for n < len(pairs) && pairs[n].ModRevision == pairs[0].ModRevision {
				n++
			}
			if !tell(kv.Change{Revision: pairs[0].ModRevision, Pairs: pairs[:n:n]}) {
				return nil
			}
			pairs = pairs[n:]
		}
	}
}
