package client

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/kv"
)

// conditional executes a conditional transaction that spans several shards, as
// a transaction function with the semantics of kv.State.
func (s *Store) conditional(ctx context.Context, txn *kv.Txn) (a kv.Answer, err error) {
	err = s.run(ctx, txn.ReadOnly(), func(t *kv.Txn) error {
		a = kv.Answer{Outcome: kv.Otherwise}
		held, steps, err := choose(ctx, t, txn)
		if held {
			a.Outcome = kv.Done
		}
		for i := 0; err == nil && i < len(steps); i++ {
			var result kv.Result
			result, err = steps[i].run(ctx, t)
			a.Results = append(a.Results, result)
		}
		return err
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
		return o.shown(pairs), nil
	case kv.KindPut:
		return result, o.put(t, pairs)
	}
	result.Count = uint64(len(pairs))
	for i := 0; err == nil && i < len(pairs); i++ {
		err = t.Delete(pairs[i].Key)
	}
	return result, err
}

// shown returns the result of a read that has found these pairs.
func (o *operation) shown(pairs []kv.Pair) kv.Result {
	result := kv.Result{Count: uint64(len(pairs))}
	if o.Limit != 0 && o.Limit < result.Count {
		pairs = pairs[:o.Limit]
	}
	if o.Without != kv.WithoutPairs {
		result.Pairs = slices.Clone(pairs)
	}
	for i := 0; o.Without == kv.WithoutValues && i < len(pairs); i++ {
		result.Pairs[i].Value = ""
	}
	return result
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
