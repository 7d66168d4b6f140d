package client

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// drawn makes conditional transactions about a few keys in all shards.
type drawn struct{ t *rapid.T }

func (d drawn) IntN(n int) int       { return rapid.IntRange(0, n-1).Draw(d.t, "choice") }
func (d drawn) Uint64N(n int) uint64 { return uint64(d.IntN(n)) }

func (d drawn) key() string { return string("abhipx"[d.IntN(6)]) }

func (d drawn) span() kv.Span {
	return [...]kv.Span{{Key: d.key()}, {Key: d.key()}, {Key: d.key(), End: d.key()}, {Key: d.key(), End: kv.Last}}[d.IntN(4)]
}

func (d drawn) op(depth int) kv.Op {
	o := kv.Put(d.key(), d.key())
	switch d.IntN(8) {
	case 0, 1:
		return kv.Op{Kind: kv.KindGet, Span: d.span(), Limit: d.Uint64N(3), Without: kv.Without(d.IntN(3))}
	case 2:
		o = kv.Delete(d.span())
	case 3:
		o.Value, o.Keep = "", kv.KeepValue
	case 4:
		if depth > 0 {
			return kv.Nested(d.txn(depth - 1))
		}
	}
	o.Previous = d.IntN(2) == 0
	return o
}

func (d drawn) txn(depth int) (t kv.Txn) {
	for range d.IntN(2) {
		t.If = append(t.If, [...]kv.Condition{
			{Span: d.span(), Target: kv.Value, Relation: kv.Less, Text: d.key()},
			{Span: d.span(), Target: kv.Version, Relation: kv.Greater, Number: d.Uint64N(2)},
		}[d.IntN(2)])
	}
	for range d.IntN(4) {
		t.Then, t.Else = append(t.Then, d.op(depth)), append(t.Else, d.op(depth))
	}
	return t
}

// bare returns results without revisions and versions.
func bare(results []kv.Result) (all []kv.Result) {
	for _, r := range results {
		one := kv.Result{Count: r.Count}
		for _, p := range r.Pairs {
			one.Pairs = append(one.Pairs, kv.Pair{Key: p.Key, Value: p.Value})
		}
		all = append(all, one)
	}
	return all
}

func TestShardsAnswerAsOneStateDoes(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		txns := rapid.Custom(func(t *rapid.T) kv.Txn { return drawn{t}.txn(1) })
		one, several := kv.NewState(), 0
		for i := range 300 {
			txn := txns.Example(i)
			got, err := c.stores[nodes[i%3]].Strong().Txn(ctx, txn)
			if wrong := (kv.Command{Do: &txn}).Check(); wrong != nil {
				require.EqualError(t, err, "shard: not applied: "+wrong.Error())
				continue
			}
			want, _ := kv.DecodeAnswer(one.Apply(0, kv.Command{Do: &txn}.Encode()))
			if require.ErrorIs(t, err, want.Err(), "%+v", txn); err != nil {
				continue
			}
			require.Equal(t, want.Outcome, got.Outcome, "%+v", txn)
			require.Equal(t, bare(want.Results), bare(got.Results), "%+v", txn)
			if got.Revision == 0 {
				several++
			}
		}
		require.Greater(t, several, 50)
	})
}

func TestRevisionsAndWatchesWithinOneShard(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		s := c.stores[1].Strong()
		first, err := kv.In[int](s, "x/").Put(ctx, "n", 1)
		require.NoError(t, err)
		require.NoError(t, c.stores[2].Txn(ctx, func(txn *kv.Txn) error { return add(ctx, txn, 1, "a", "x/n", "x/m") }))
		var sizes []int
		for change, err := range s.Watch(ctx, kv.Prefix("x/"), first) {
			require.NoError(t, err)
			if sizes = append(sizes, len(change.Pairs)); change.Revision == first+1 {
				break
			}
		}
		require.Equal(t, []int{1, 2}, sizes)

		time.AfterFunc(time.Second, func() { _, _ = s.Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put("x/l", "")}}) })
		for change, err := range s.Watch(ctx, kv.Prefix("x/"), 0) {
			require.NoError(t, err)
			require.Equal(t, "x/l", change.Pairs[0].Key)
			break
		}

		old := kv.Op{Kind: kv.KindGet, Span: kv.Prefix("x/"), Revision: first}
		a, err := s.Get(ctx, old, 0)
		require.NoError(t, err)
		require.Equal(t, "1", a.Results[0].Pairs[0].Value)

		old.Span = kv.Prefix("")
		_, err = s.Get(ctx, old, 0)
		require.ErrorIs(t, err, ErrSeveralShards)
		var last error
		for _, last = range s.Watch(ctx, kv.Prefix(""), first) {
		}
		require.ErrorIs(t, last, ErrSeveralShards)
		for _, last = range s.Watch(limited(t, time.Second), kv.Span{}, first) {
		}
		require.ErrorContains(t, last, "key is empty")

		c.network.Isolate(replicatedtest.Host(1))
		_, err = s.Get(ctx, kv.Get(kv.Prefix("x/")), time.Minute)
		require.NoError(t, err, "the node has read a moment ago")
		_, err = s.Get(limited(t, time.Second), kv.Get(kv.Prefix("x/")), 0)
		require.ErrorIs(t, err, context.DeadlineExceeded)
	})
}
