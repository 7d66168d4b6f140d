package format

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// A small jitter stays within the budget of moves, and a large one exceeds it.
func TestSortNearlySorted(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		jitter := rapid.SampledFrom([]int{2, 10_000}).Draw(t, "jitter")
		times := rapid.SliceOfN(rapid.IntRange(0, jitter), 100, 200).Draw(t, "times")
		for i := range times {
			times[i] += i
		}
		want := slices.Sorted(slices.Values(times))
		sortNearlySorted(times, cmp.Compare[int])
		require.Equal(t, want, times)
	})
}
