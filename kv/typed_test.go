package kv

import (
	"context"
	"errors"
	"iter"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// alone is a Store without a cluster. Its watches end with the present state.
type alone struct{ *State }

func (s alone) Txn(_ context.Context, t Txn) (Answer, error) {
	a, err := DecodeAnswer(s.Apply(0, Command{Do: &t}.Encode()))
	return a, errors.Join(err, a.Err())
}

func (s alone) Get(_ context.Context, o Op, _ time.Duration) (Answer, error) {
	a := s.State.Get(o)
	return a, a.Err()
}

func (s alone) Watch(_ context.Context, span Span, from uint64) iter.Seq2[Change, error] {
	return func(yield func(Change, error) bool) {
		for _, p := range s.Changes(Changes{Span: span, From: from}).Results[0].Pairs {
			if !yield(Change{p.ModRevision, []Pair{p}}, nil) {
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
	store, ctx := alone{NewState()}, t.Context()
	numbers := InWith(store, "n/", Codec[int](decimal{}))
	_, err := numbers.Put(ctx, "a", 42)
	require.NoError(t, err)
	require.Equal(t, "42", store.State.Get(Get(Span{Key: "n/a"})).Results[0].Pairs[0].Value)
	_, err = numbers.Put(ctx, "a", -1)
	require.EqualError(t, err, `kv: put "n/a": a negative number`)

	_, err = In[string](store, "n/").Put(ctx, "b", "text")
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
	for prefix, want := range map[string]Span{
		"a/": {"a/", "a0"}, "": {"", Last}, "a\xff": {"a\xff", "b"}, "\xff\xff": {"\xff\xff", Last},
	} {
		require.Equal(t, want, Prefix(prefix))
		require.True(t, Prefix(prefix).Contains(prefix+"x"))
	}
}
