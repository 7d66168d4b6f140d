package kv_test

import (
	"context"
	"errors"
	"iter"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// alone is a Store without a cluster. Its watches end with the present state.
type alone struct{ *kv.State }

func (s alone) Txn(_ context.Context, t kv.Txn) (kv.Answer, error) {
	a, err := kv.DecodeAnswer(s.Apply(0, kv.Command{Do: &t}.Encode()))
	return a, errors.Join(err, a.Err())
}

func (s alone) Get(_ context.Context, o kv.Op, _ time.Duration) (kv.Answer, error) {
	a := s.State.Get(o)
	return a, a.Err()
}

func (s alone) Watch(_ context.Context, span kv.Span, from uint64) iter.Seq2[kv.Change, error] {
	return func(yield func(kv.Change, error) bool) {
		for _, p := range s.Changes(kv.Changes{Span: span, From: from}).Results[0].Pairs {
			if !yield(kv.Change{p.ModRevision, []kv.Pair{p}}, nil) {
				return
			}
		}
	}
}

type decimal struct{}

func (decimal) Encode(n int) (string, error) {
	if n < 0 {
		return "", errors.New("a negative number")
	}
	return strconv.Itoa(n), nil
}

func (decimal) Decode(s string) (int, error) { return strconv.Atoi(s) }

// TestCodecsCanBeReplaced also has values that the codec refuses, in both directions.
func TestCodecsCanBeReplaced(t *testing.T) {
	store, ctx := alone{kv.NewState()}, t.Context()
	numbers := kv.InWith(store, "n/", kv.Codec[int](decimal{}))
	_, err := numbers.Put(ctx, "a", 42)
	require.NoError(t, err)
	require.Equal(t, "42", store.State.Get(kv.Get(kv.Span{Key: "n/a"})).Results[0].Pairs[0].Value)
	_, err = numbers.Put(ctx, "a", -1)
	require.EqualError(t, err, `kv: put "n/a": not applied: a negative number`)

	_, err = kv.In[string](store, "n/").Put(ctx, "b", "text")
	require.NoError(t, err)
	_, err = numbers.Get(ctx, "b")
	require.ErrorContains(t, err, `kv: get "n/b": decode the value of revision 3: strconv.Atoi`)
	_, _, err = numbers.All(ctx)
	require.ErrorContains(t, err, `kv: get "n/b"`)
	_, err = numbers.Put(ctx, "c", 43)
	require.NoError(t, err)
	var seen []int
	bad := 0
	for e, err := range numbers.Watch(ctx, 2) {
		if err != nil {
			require.Equal(t, "b", e.Key)
			bad++
			continue
		}
		seen = append(seen, e.Value)
	}
	require.Equal(t, []int{42, 43}, seen, "the watch goes on after a value that is not for it")
	require.Equal(t, 1, bad)
}

func TestPrefixesHaveAnEnd(t *testing.T) {
	for prefix, want := range map[string]kv.Span{
		"a/": {"a/", "a0"}, "": {"", kv.Last}, "a\xff": {"a\xff", "b"}, "\xff\xff": {"\xff\xff", kv.Last},
	} {
		require.Equal(t, want, kv.Prefix(prefix))
		require.True(t, kv.Prefix(prefix).Contains(prefix+"x"))
	}
}
