//go:build extended

package counter

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

func TestReplicasAreOrderedByNodeAndIncarnation(t *testing.T) {
	ascending := []Replica{{}, {0, 1}, {0, 7}, {1, 0}, {1, 2}, {1, math.MaxUint64}, {2, 1}, {math.MaxUint32, 0}}
	for i, r := range ascending {
		for j, s := range ascending {
			require.Equal(t, i < j, r.before(s), "%v and %v", r, s)
			require.Equal(t, i < j, r.Compare(s) < 0, "%v and %v", r, s)
			require.Equal(t, i == j, r.Compare(s) == 0, "%v and %v", r, s)
		}
	}
}

// TestReplicasIsASet compares it with a map. The incarnations are at both ends of
// their range, so that many of them follow one another.
func TestReplicasIsASet(t *testing.T) {
	one := rapid.Custom(func(t *rapid.T) Replica {
		r := Replica{rapid.SampledFrom([]machine.NodeID{0, 1, math.MaxUint32}).Draw(t, "node"), rapid.Uint64Range(0, 7).Draw(t, "incarnation")}
		if rapid.Bool().Draw(t, "from the end") {
			r.Incarnation = math.MaxUint64 - r.Incarnation
		}
		return r
	})
	rapid.Check(t, func(t *rapid.T) {
		var a, b Replicas
		want := map[Replica]bool{}
		for _, s := range []*Replicas{&a, &b} {
			for _, r := range rapid.SliceOfN(one, 0, 20).Draw(t, "replicas") {
				before := s.String()
				more := s.with(r)
				require.Equal(t, before, s.String(), "it is immutable")
				require.Equal(t, s.Has(r), more.Equal(*s))
				*s, want[r] = more, true
			}
		}
		both := a.union(b)
		require.True(t, both.Equal(b.union(a)))
		require.Equal(t, len(want) == 0, both.Empty())
		all := slices.Collect(both.All())
		require.Len(t, all, len(want))
		require.True(t, slices.IsSortedFunc(all, Replica.Compare))
		runs := 0
		for i, r := range all {
			require.True(t, want[r])
			if i == 0 || all[i-1].Node != r.Node || all[i-1].Incarnation+1 != r.Incarnation {
				runs++
			}
		}
		require.Len(t, both.runs, runs, "those that follow one another are one run")
		r := one.Draw(t, "another")
		require.Equal(t, want[r], both.Has(r), "%v in %v", r, both)

		reader := wire.NewReader(both.appendTo(nil))
		decoded := readReplicas(reader)
		require.NoError(t, reader.End())
		require.Equal(t, both, decoded)
	})
}
