package kv_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/kv"
)

// Read implements Reader.
func (s alone) Read(_ context.Context, span kv.Span) ([]kv.Pair, error) {
	return s.State.Get(kv.Get(span)).Results[0].Pairs, nil
}

// run runs a function as a transaction.
func (s alone) run(ctx context.Context, f func(*kv.Txn) error) error {
	t := kv.Begin(s)
	failed := f(t)
	writes, err := t.End()
	if err = errors.Join(failed, err); err == nil {
		_, err = s.Txn(ctx, kv.Txn{Then: writes})
	}
	return err
}

// TestATransactionSeesItsOwnChanges compares reads inside of a transaction, and
// the state after it, with a map.
func TestATransactionSeesItsOwnChanges(t *testing.T) {
	key := rapid.StringMatching(`[abc]{1,2}`)
	span := rapid.Custom(func(t *rapid.T) kv.Span {
		return kv.Span{key.Draw(t, "key"), rapid.OneOf(key, rapid.SampledFrom([]string{"", kv.Last})).Draw(t, "end")}
	})
	rapid.Check(t, func(t *rapid.T) {
		store, ctx, want := alone{kv.NewState()}, t.Context(), map[string]string{}
		same := func(r kv.Reader, s kv.Span) {
			pairs, err := r.Read(ctx, s)
			require.NoError(t, err)
			var got, expected []string
			for _, p := range pairs {
				got = append(got, p.Key+"="+p.Value)
			}
			for _, k := range slices.Sorted(maps.Keys(want)) {
				if s.Contains(k) {
					expected = append(expected, k+"="+want[k])
				}
			}
			require.Equal(t, expected, got, s)
		}
		for range 3 {
			require.NoError(t, store.run(ctx, func(txn *kv.Txn) error {
				for _, k := range rapid.SliceOfN(key, 0, 8).Draw(t, "changed") {
					if want[k] = rapid.StringMatching(`[xyz]?`).Draw(t, "value"); want[k] == "z" {
						delete(want, k)
						require.NoError(t, txn.Delete(k))
					} else {
						require.NoError(t, txn.Put(k, want[k]))
					}
					same(txn, span.Draw(t, "span"))
				}
				return nil
			}))
			same(store, kv.Prefix(""))
		}
	})
}

func TestAMapInATransaction(t *testing.T) {
	store, ctx := alone{kv.NewState()}, t.Context()
	outside := kv.In[int](store, "n/")
	revision, err := outside.Put(ctx, "old", 1)
	require.NoError(t, err)

	require.NoError(t, store.run(ctx, func(txn *kv.Txn) error {
		m := outside.In(txn)
		_, err := m.Create(ctx, "old", 2)
		require.ErrorIs(t, err, kv.ErrChanged)
		_, err = m.Replace(ctx, "old", 2, revision+1)
		require.ErrorIs(t, err, kv.ErrChanged)
		_, err = m.Replace(ctx, "old", 2, revision)
		require.NoError(t, err)
		_, err = m.Create(ctx, "new", 3)
		require.NoError(t, err)
		_, err = m.Create(ctx, "new", 4)
		require.ErrorIs(t, err, kv.ErrChanged, "the transaction has created it")
		e, err := m.Update(ctx, "new", func(n int) (int, error) { return n + 10, nil })
		require.NoError(t, err)
		require.Equal(t, kv.Entry[int]{Key: "new", Value: 13, Revision: kv.Pending}, e)
		_, err = m.Delete(ctx, "old")
		require.NoError(t, err)
		_, err = m.Delete(ctx, "old")
		require.ErrorIs(t, err, kv.ErrNotFound)
		all, _, err := m.All(ctx)
		require.NoError(t, err)
		require.Equal(t, []kv.Entry[int]{e}, all)
		for _, err := range m.Watch(ctx, 0) {
			require.ErrorContains(t, err, "watches are not supported inside a transaction")
		}
		_, err = outside.Get(ctx, "new")
		require.ErrorIs(t, err, kv.ErrNotFound, "nothing is visible before the commit")
		return nil
	}))
	all, _, err := outside.All(ctx)
	require.NoError(t, err)
	require.Equal(t, []kv.Entry[int]{{Key: "new", Value: 13, Revision: revision + 1}}, all)
}

// TestNoChangeOfATransactionIsDroppedSilently has the ways to write that no
// commit would see.
func TestNoChangeOfATransactionIsDroppedSilently(t *testing.T) {
	store, ctx := alone{kv.NewState()}, t.Context()
	var kept *kv.Txn
	require.NoError(t, store.run(ctx, func(txn *kv.Txn) error {
		kept = txn
		require.ErrorContains(t, txn.Put("", "x"), "the key is empty")
		_, err := txn.Value(ctx, "")
		require.ErrorContains(t, err, "the key is empty")
		_, err = txn.Get(ctx, kv.Op{Kind: kv.KindGet, Span: kv.Span{Key: "a"}, Revision: 1}, 0)
		require.ErrorContains(t, err, "cannot set Revision, Limit or Without")
		_, err = kv.In[int](txn, "", kv.Causal).Put(ctx, "a", 1)
		require.ErrorIs(t, err, kv.ErrConsistency)
		return nil
	}))
	require.ErrorIs(t, kept.Put("a", "x"), kv.ErrNotRunning)
	_, err := kept.Value(ctx, "a")
	require.ErrorIs(t, err, kv.ErrNotRunning)
	_, err = kept.End()
	require.ErrorIs(t, err, kv.ErrNotRunning)

	require.ErrorContains(t, store.run(ctx, func(txn *kv.Txn) error {
		txn.Then = append(txn.Then, kv.Put("a", "x"))
		return nil
	}), "set If, Then or Else")
}
