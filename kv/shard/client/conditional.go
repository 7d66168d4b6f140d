package client

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/kv"
)

// conditional executes a conditional transaction that spans several shards, as
// a transaction function with the semantics of kv.State.
func (s *Store) conditional(ctx context.Context, txn *kv.Txn) (a kv.Answer, err error) {
	f := func(stored *transaction, t *kv.Txn) error {
		a = kv.Answer{Outcome: kv.Otherwise}
		held, steps, err := choose(ctx, t, txn)
		if held {
			a.Outcome = kv.Done
		}
		for i := 0; err == nil && i < len(steps); i++ {
			var result kv.Result
			if o := &steps[i]; o.isPage() && !slices.ContainsFunc(steps[:i], o.dependsOn) {
				result, err = stored.get(ctx, o.Op)
			} else {
				result, err = o.run(ctx, t)
			}
			a.Results = append(a.Results, result)
		}
		return err
	}
	err = s.transact(ctx, txn.ReadOnly(), func(stored *transaction) error {
		return stored.run(ctx, func(t *kv.Txn) error { return f(stored, t) })
	})
	if err != nil {
		return kv.Answer{}, err
	}
	return a, nil
}

// operation is an operation to execute. For a nested transaction, held reports
// whether its conditions hold.
type operation struct {
	kv.Op
	held bool
}

// choose evaluates all conditions before any write and returns the operations
// to execute, with nested transactions flattened.
func choose(ctx context.Context, t *kv.Txn, txn *kv.Txn) (held bool, all []operation, _ error) {
	held = true
	for i := 0; held && i < len(txn.If); i++ {
		pairs, err := t.Read(ctx, txn.If[i].Span)
		if err != nil {
			return false, nil, err
		}
		held = txn.If[i].Holds(pairs)
	}
	ops := txn.Else
	if held {
		ops = txn.Then
	}
	for _, o := range ops {
		if o.Kind != kv.KindTxn {
			all = append(all, operation{Op: o})
			continue
		}
		held, inner, err := choose(ctx, t, o.Txn)
		if err != nil {
			return false, nil, err
		}
		all = append(append(all, operation{o, held}), inner...)
	}
	return held, all, nil
}

func (o *operation) run(ctx context.Context, t *kv.Txn) (result kv.Result, err error) {
	switch {
	case o.Kind == kv.KindTxn && o.held:
		return kv.Result{Count: 1}, nil
	case o.Kind == kv.KindTxn:
		return result, nil
	case o.Revision != 0:
		return result, notApplied(ErrSeveralShards)
	case o.Lease != 0:
		return result, notApplied(errLeaseAcrossShards)
	case o.Op == kv.Put(o.Key, o.Value):
		return result, t.Put(o.Key, o.Value)
	}
	pairs, err := t.Read(ctx, o.Span)
	if err != nil {
		return result, err
	}
	if o.Previous {
		result.Pairs = pairs
	}
	switch o.Kind {
	case kv.KindGet:
		return kv.Result{Count: uint64(len(pairs)), Pairs: filterOf(o.Op).apply(pairs)}, nil
	case kv.KindPut:
		return result, o.put(t, pairs)
	}
	result.Count = uint64(len(pairs))
	for i := 0; err == nil && i < len(pairs); i++ {
		err = t.Delete(pairs[i].Key)
	}
	return result, err
}

// isPage reports whether o reads the present state, and needs only a part of it.
func (o *operation) isPage() bool {
	return o.Kind == kv.KindGet && o.Revision == 0 && filterOf(o.Op) != filter{}
}

// dependsOn reports whether an earlier operation writes keys that o reads.
func (o *operation) dependsOn(earlier operation) bool {
	writes := earlier.Kind != kv.KindGet && earlier.Kind != kv.KindTxn
	return writes && (o.Contains(earlier.Key) || earlier.Contains(o.Key))
}

// put executes a put, given the previous pair, if any.
func (o *operation) put(t *kv.Txn, before []kv.Pair) error {
	switch {
	case o.Keep != kv.KeepNothing && len(before) == 0:
		return notApplied(kv.ErrNotFound)
	case o.Keep&kv.KeepLease != 0 && before[0].Lease != 0:
		return notApplied(errLeaseAcrossShards)
	case o.Keep&kv.KeepValue != 0:
		return t.Put(o.Key, before[0].Value)
	}
	return t.Put(o.Key, o.Value)
}
