package shard

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/twopc"
)

func numberedSpan(keys int) *rapid.Generator[kv.Span] {
	return rapid.Custom(func(t *rapid.T) kv.Span {
		n := rapid.IntRange(0, keys).Draw(t, "key")
		span := kv.Span{Key: fmt.Sprintf("%03d", n)}
		if rapid.IntRange(0, 5).Draw(t, "kind") == 5 {
			span.End = fmt.Sprintf("%03d", n+2)
		}
		return span
	})
}

func TestLargeSpansAreSets(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		all := rapid.SliceOfN(numberedSpan(500), 100, 300).Draw(t, "spans")
		var grown, half Spans
		for i, span := range all {
			if grown = grown.With(span); i == len(all)/2 {
				half = grown
			}
		}
		whole, probe := SpansOf(all...), numberedSpan(500).Draw(t, "probe")
		require.Equal(t, slices.Collect(whole.All()), slices.Collect(grown.All()))
		require.Equal(t, slices.Collect(whole.All()), slices.Collect(half.union(grown).All()))
		require.Equal(t, slices.Collect(SpansOf(all[:len(all)/2+1]...).All()), slices.Collect(half.All()), "sets are immutable")
		require.Equal(t, whole.Len(), grown.Len())
		require.Equal(t, whole.has(probe), grown.has(probe))
		require.Equal(t, whole.touches(probe), grown.touches(probe))
		require.Equal(t, whole.touches(probe), grown.overlaps(SpansOf(probe)))
	})
}

func TestAConfirmedPeekEqualsItsLook(t *testing.T) {
	confirmed, refuted := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		s := NewState()
		s.do(Open{Splits: Splits{"z"}})
		for i := range rapid.Uint64Range(1, 12).Draw(t, "commands") {
			span := numberedSpan(12).Draw(t, "written")
			part := Part{ID: ID{Number: i}, Txn: kv.Txn{Then: []kv.Op{kv.Put(span.Key, "v")}}}
			switch kind := rapid.IntRange(0, 7).Draw(t, "command"); kind {
			case 5:
				s.do(Maintain{kv.Compact{Revision: s.keys.Revision()}})
			case 6, 7:
				if part.Txn.Then[0] = kv.Delete(span); kind == 7 {
					s.do(Prepare{twopc.Txn{Coordinator: Coordinator(1), Epoch: 1, Number: i}, part})
					break
				}
				fallthrough
			default:
				s.do(Commit{Part: part})
			}
		}
		q := Look{Seen: Seen{SpansOf(rapid.SliceOfN(numberedSpan(12), 1, 3).Draw(t, "seen")...), rapid.Uint64Range(1, s.keys.Revision()).Draw(t, "revision")}}
		if rapid.Bool().Draw(t, "reads") {
			q.Get = kv.Get(numberedSpan(12).Draw(t, "get"))
		}
		peek, _ := q.Peek()
		peek.Limit = rapid.Uint64Range(0, 20).Draw(t, "limit")
		peeked, err := DecodeAnswer(s.Apply(0, string(peek.AppendTo(nil))))
		require.NoError(t, err)
		if got, ok := q.Confirm(peeked); ok {
			confirmed++
			want, _ := s.Ask(q)
			require.Equal(t, want.AppendTo(nil), got.AppendTo(nil))
		} else if peeked.Outcome == Done {
			refuted++
		}
	})
	require.Positive(t, confirmed)
	require.Positive(t, refuted)
}
