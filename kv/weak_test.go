package kv_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// replica is a Weak store without a cluster.
type replica map[string]clock.Siblings[string]

func (r replica) Read(_ context.Context, key string) (s kv.Siblings, _ error) {
	siblings := r[key]
	for _, v := range siblings.Values() {
		s.Values = append(s.Values, v.Value)
	}
	s.Context = string(siblings.Context().AppendTo(nil))
	return s, nil
}

func (r replica) Write(_ context.Context, w kv.Write) (err error) {
	siblings := r[w.Key]
	seen := siblings.Context()
	if !w.Blind {
		seen, err = clock.DecodeVector([]byte(w.Context))
	}
	if w.Delete {
		siblings.Delete(seen)
	} else {
		siblings.Put(1, seen, w.Value)
	}
	r[w.Key] = siblings
	return err
}

// Keys also returns keys that were deleted, as if that happened just now.
func (r replica) Keys(_ context.Context, prefix string) ([]string, error) {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r)), func(key string) bool { return !strings.HasPrefix(key, prefix) }), nil
}

// mixed is a Mixed without a cluster.
type mixed struct {
	alone
	weak map[kv.Consistency]kv.Weak
}

func newMixed() mixed {
	return mixed{alone{kv.NewState()}, map[kv.Consistency]kv.Weak{kv.Causal: replica{}, kv.Eventual: replica{}}}
}

func (m mixed) Strong() kv.Store              { return m.alone }
func (m mixed) Weak(c kv.Consistency) kv.Weak { return m.weak[c] }

func TestAllConsistenciesHaveTheSameCalls(t *testing.T) {
	store, ctx := newMixed(), t.Context()
	for _, c := range []kv.Consistency{kv.Strong, kv.Causal, kv.Eventual} {
		m := kv.In[int](store, "n/", c)
		_, err := m.Get(ctx, "b")
		require.ErrorIs(t, err, kv.ErrNotFound, "each has keys of its own")
		for key, n := range map[string]int{"a": 1, "b": 2, "c": 3} {
			_, err = m.Put(ctx, key, n)
			require.NoError(t, err)
		}
		_, err = m.Update(ctx, "b", keep)
		require.Equal(t, c != kv.Strong, errors.Is(err, kv.ErrNoMerge) && errors.Is(err, machine.ErrNotApplied), err)
		e, err := m.LastWriteWins().Update(ctx, "b", func(n int) (int, error) { return n + 10, nil })
		require.NoError(t, err)
		_, err = m.Delete(ctx, "a")
		require.NoError(t, err)
		_, err = m.Delete(ctx, "a")
		require.ErrorIs(t, err, kv.ErrNotFound)
		all, _, err := m.All(ctx)
		require.NoError(t, err)
		require.Len(t, all, 2)
		require.Equal(t, kv.Entry[int]{Key: "b", Value: 12, Revision: e.Revision}, all[0], c)
	}
}

func TestConcurrentValuesAreMergedOrTheLastWins(t *testing.T) {
	store, ctx := newMixed(), t.Context()
	last := kv.In[string](store, "", kv.Eventual)
	merging := last.Merging(func(older, newer string) string { return older + "+" + newer })
	_, err := merging.Update(ctx, "k", func(string) (string, error) {
		_, err := merging.Put(ctx, "k", "first")
		return "second", err
	})
	require.NoError(t, err)
	values := func() []string {
		var all []string
		for _, m := range []*kv.Map[string]{merging, last} {
			e, err := m.Get(ctx, "k")
			require.NoError(t, err)
			all = append(all, e.Value)
		}
		return all
	}
	require.Equal(t, []string{"first+second", "second"}, values())

	_, err = merging.Update(ctx, "k", func(s string) (string, error) { return s + "!", nil })
	require.NoError(t, err)
	require.Equal(t, []string{"first+second!", "first+second!"}, values())
}

func TestWhatAConsistencyCannotDoIsRefused(t *testing.T) {
	ctx := t.Context()
	m := kv.In[int](newMixed(), "n/", kv.Causal)
	_, err := m.Create(ctx, "a", 1)
	require.EqualError(t, err, `kv: create "n/a": not supported at this consistency level: the keys are causal, but only strong keys support conditions`)
	_, err = m.GetWithin(ctx, "a", time.Second)
	require.ErrorIs(t, err, kv.ErrConsistency)

	for says, m := range map[string]*kv.Map[int]{
		"the store has no eventual keys":          kv.In[int](alone{kv.NewState()}, "", kv.Eventual),
		"the store has no consistency 7 keys":     kv.In[int](newMixed(), "", 7),
		"[causal eventual], expected at most one": kv.In[int](newMixed(), "", kv.Causal, kv.Eventual).In(kv.Begin(nil)),
		"transactions support only strong keys":   m.In(kv.Begin(nil)),
		"the source is a <nil>":                   kv.In[int](nil, ""),
	} {
		_, get := m.Get(ctx, "a")
		_, put := m.Put(ctx, "a", 1)
		_, _, all := m.All(ctx)
		_, deletion := m.Delete(ctx, "a")
		_, update := m.Update(ctx, "a", nil)
		for _, err := range []error{get, put, all, deletion, update, watchError(ctx, m)} {
			require.ErrorContains(t, err, says)
		}
	}
	require.ErrorIs(t, watchError(ctx, m), kv.ErrConsistency)
}

func watchError(ctx context.Context, m *kv.Map[int]) (err error) {
	for _, err = range m.Watch(ctx, 0) {
		break
	}
	return err
}
