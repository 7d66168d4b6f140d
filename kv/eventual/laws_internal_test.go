package eventual

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/clock"
)

var someDots = rapid.SliceOf(rapid.Custom(func(t *rapid.T) clock.Dot {
	return clock.Dot{Node: rapid.Uint64Range(0, 2).Draw(t, "node"), Count: rapid.Uint64Range(1, 8).Draw(t, "count")}
}))

func inOrder(dots []clock.Dot) []clock.Dot {
	return slices.Compact(slices.SortedFunc(slices.Values(dots), clock.Dot.Compare))
}

func TestDotsAreSets(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := someDots.Draw(t, "a"), someDots.Draw(t, "b")
		without := slices.DeleteFunc(slices.Clone(a), func(d clock.Dot) bool { return slices.Contains(b, d) })
		for want, got := range map[*[]clock.Dot]Dots{new(slices.Concat(a, b)): DotsOf(a...).Union(DotsOf(b...)), &without: DotsOf(a...).Without(DotsOf(b...))} {
			require.Equal(t, inOrder(*want), slices.Collect(got.All()))
			decoded, err := DecodeDots(got.AppendTo(nil))
			require.NoError(t, err, "it is canonical")
			require.True(t, decoded.Equal(DotsOf(*want...)))
		}
		for _, d := range b {
			require.Equal(t, slices.Contains(a, d), DotsOf(a...).Has(d))
		}
	})
}

func someEntry(t *rapid.T, key string) Entry {
	live := inOrder(someDots.Draw(t, "live"))
	e := Entry{Key: key, Seen: DotsOf(slices.Concat(live, someDots.Draw(t, "replaced"))...)}
	for _, d := range live {
		e.Siblings = append(e.Siblings, Sibling{d, clock.Timestamp{Wall: int64(d.Count % 3)}, d.String()})
	}
	slices.SortFunc(e.Siblings, Sibling.compare)
	return e
}

func TestMergingIsAJoin(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b, c := someEntry(t, "k"), someEntry(t, "k"), someEntry(t, "k")
		require.Equal(t, a.String(), a.Merge(a).String())
		require.Equal(t, a.Merge(b).String(), b.Merge(a).String())
		require.Equal(t, a.Merge(b).Merge(c).String(), a.Merge(b.Merge(c)).String())
	})
}

// The sums that a tree keeps up are those of its entries, whatever its shape.
func TestATreeIsAMapWithSums(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var tr tree
		want := map[string]Entry{}
		for range rapid.IntRange(1, 6).Draw(t, "steps") {
			e, first := someEntry(t, ""), rapid.IntRange(0, 50).Draw(t, "first")
			switch rapid.IntRange(0, 3).Draw(t, "step") {
			case 0:
				tr.strip(e.Seen, 0)
				for key, stored := range want {
					want[key] = stored.beyond(e.Seen)
				}
				continue
			case 1:
				e = Entry{}
			case 2:
				e.Siblings = nil
			}
			for i := range 40 {
				e.Key = fmt.Sprint(first + i)
				tr.set(e)
				want[e.Key] = e
			}
		}
		maps.DeleteFunc(want, func(_ string, e Entry) bool { return e.void() })
		tr = tr.clone()
		var seen Dots
		for key, e := range want {
			require.Equal(t, e.AppendTo(nil), tr.get(key).AppendTo(nil))
			seen = seen.Union(e.Seen)
		}
		require.Equal(t, seen.String(), tr.seen().String())
		at := position(fmt.Sprint(rapid.IntRange(0, 90).Draw(t, "key")))
		for _, depth := range []uint8{0, 1, 2, maxDepth} {
			r := Range{depth, at >> (64 - levelBits*depth)}
			var inside []Entry
			bytes := 0
			for key, e := range want {
				if r.Has(key) {
					inside, bytes = append(inside, e), bytes+e.size()
				}
			}
			require.Equal(t, weight{SumOf(inside...), len(inside), bytes}, tr.weigh(r))
			found := tr.entries(r)
			require.Len(t, found, len(inside))
			for i := 1; i < len(found); i++ {
				require.True(t, before(found[i-1], found[i]))
			}
		}
	})
}
