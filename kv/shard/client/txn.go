package client

import (
	"context"
	"errors"
	"slices"

	"github.com/tenet-go/tenet/kv"
)

// ErrReadOnly means that the function passed to [Store.View] wrote a key.
var ErrReadOnly = errors.New("a view cannot put or delete: use Txn")

// Txn runs f as a strictly serializable transaction and commits its writes if f
// returns nil.
//
// Each run of f reads a consistent state. After a conflict, a read or the
// commit fails and f runs again, whatever it returned. f must therefore have no
// side effects except through t, and must not call the store. Txn reruns f only
// if the previous run had no effect.
//
// If a shard is split, merged or moved while f runs, Txn repeats f's reads in the
// new shards. f continues unless a result has changed.
//
// If a shard is full while it is being split, merged or moved, Txn waits for that,
// and runs f again.
//
// If f fails, Txn writes nothing and returns f's error. Any other error matches
// replicated.ErrUnknown if the writes may have taken effect or may do so later,
// and replicated.ErrNotApplied otherwise. After ErrUnknown, a Get of one written key
// through this Store either shows the writes, or they never take effect. A View
// does not decide that, and neither does a node whose replica has stopped.
//
// A panic in f continues in the caller, and nothing is written. If f blocks in
// a retry, the transaction keeps its claims until ctx ends.
func (s *Store) Txn(ctx context.Context, f func(t *kv.Txn) error) error { return s.run(ctx, false, f) }

// View is like Txn for a read-only function. It takes no locks and never aborts
// another transaction. After a conflicting write, f runs a second time on a
// snapshot. It runs again only if that snapshot is compacted, if an unavailable
// shard prevents the snapshot, or if a key that it has read is written and it then
// reads a shard that was split, merged or moved.
func (s *Store) View(ctx context.Context, f func(t *kv.Txn) error) error { return s.run(ctx, true, f) }

func (s *Store) run(ctx context.Context, view bool, f func(*kv.Txn) error) error {
	if f == nil {
		return notApplied(errors.New("the function of the transaction is nil"))
	}
	return s.transact(ctx, view, func(t *transaction) error { return t.run(ctx, f) })
}

// run runs f once, and commits its writes.
func (t *transaction) run(ctx context.Context, f func(*kv.Txn) error) error {
	running := kv.Begin(t)
	own := f(running)
	writes, err := running.End()
	if t.View && len(writes) > 0 {
		err = ErrReadOnly
	}
	switch {
	case t.err != nil && !errors.Is(own, t.err): // f has gone on without a read
		return t.err
	case own != nil:
		return own
	case err != nil:
		return notApplied(err)
	}
	return t.acrossHandoffs(ctx, func() error {
		txn := &kv.Txn{Then: writes}
		if t.keepsLeaseAcrossShards(txn) {
			return notApplied(errLeaseAcrossShards)
		}
		_, err := t.commit(ctx, txn)
		return err
	})
}

// keepsLeaseAcrossShards reports whether a typed Update has written a key with a lease, and
// the transaction has several shards. A shard can prepare only writes that depend on nothing.
func (t *transaction) keepsLeaseAcrossShards(txn *kv.Txn) bool {
	keepsLease := slices.ContainsFunc(txn.Then, func(o kv.Op) bool { return o.Keep&kv.KeepLease != 0 })
	if !keepsLease {
		return false
	}
	_, writesOneShard := t.Splits.Home(txn)
	return !writesOneShard || len(t.Visits) > 1
}

// Read implements kv.Reader.
func (t *transaction) Read(ctx context.Context, span kv.Span) ([]kv.Pair, error) {
	result, err := t.get(ctx, kv.Get(span))
	return result.Pairs, err
}

// get executes a read of the function, and records it.
func (t *transaction) get(ctx context.Context, get kv.Op) (result kv.Result, _ error) {
	err := t.acrossHandoffs(ctx, func() (err error) {
		result, err = t.readPage(ctx, get)
		return err
	})
	if err != nil {
		return kv.Result{}, err
	}
	t.reads.add(get, result)
	return result, nil
}
