package client

import (
	"context"
	"errors"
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
// revisions. Across shards, Txn and Get run as transactions, Watch keeps only
// the order of each key's changes, and Answer.Revision and Change.Revision are
// 0. Calls that name a revision, and puts with a lease, then fail with
// ErrSeveralShards. The result is also a [kv.Follower].
func (s *Store) Strong() kv.Store { return strong{s} }

type strong struct{ store *Store }

// Txn implements kv.Store.
func (s strong) Txn(ctx context.Context, txn kv.Txn) (a kv.Answer, err error) {
	if err := (kv.Command{Do: &txn}).Check(); err != nil {
		return a, notApplied(err)
	}
	if err := s.store.attach(ctx, &txn); err != nil {
		return a, notApplied(err)
	}
	whole := true
	err = s.store.transact(ctx, false, func(t *transaction) (err error) {
		if _, whole = t.Splits.Home(&txn); whole {
			a, err = t.commit(ctx, &txn)
		}
		return err
	})
	if !whole {
		return s.store.conditional(ctx, &txn)
	}
	return a, err
}

// Get implements kv.Store.
func (s strong) Get(ctx context.Context, get kv.Op, age time.Duration) (kv.Answer, error) {
	if err := get.CheckGet(); err != nil {
		return kv.Answer{}, err
	}
	if err := s.store.ready(ctx); err != nil {
		return kv.Answer{}, err
	}
	t := s.store.begin(true)
	if i, whole := t.Splits.Within(get.Span); whole {
		if local := t.table.routes[t.Numbers[i]].local(); local != nil {
			if a, ok := local.recent(get, age); ok {
				return a, nil
			}
		}
		if a, err := t.read(ctx, get); !errors.Is(err, errConflict) && !errors.Is(err, shard.ErrMoved) {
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
