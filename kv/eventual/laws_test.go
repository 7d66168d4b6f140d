package eventual_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv/eventual"
)

// Without gaps, entries merge like the siblings of package clock.
func TestEntriesAreDottedVersionVectors(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var ours [3]eventual.Entry
		var theirs [3]clock.Siblings[string]
		for range 20 {
			i, j := rapid.IntRange(0, 2).Draw(t, "node"), rapid.IntRange(0, 2).Draw(t, "other")
			if rapid.Bool().Draw(t, "merges") {
				ours[i] = ours[i].Merge(ours[j])
				theirs[i].Merge(&theirs[j])
			} else { // a client has read at the other node
				d := theirs[i].Put(uint64(i), theirs[j].Context(), "")
				ours[i] = ours[i].Merge(eventual.Entry{Siblings: []eventual.Sibling{{Dot: d}}, Seen: ours[j].Seen.Union(eventual.DotsOf(d))})
			}
			require.True(t, slices.EqualFunc(ours[i].Siblings, theirs[i].Values(), func(a eventual.Sibling, b clock.Sibling[string]) bool { return a.Dot == b.Dot }))
		}
	})
}
