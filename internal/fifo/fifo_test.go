package fifo

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestAQueueBehavesLikeASlice(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var q Queue[int]
		var model []int
		added := 0
		remove := func(t *rapid.T, position *rapid.Generator[int]) {
			if len(model) == 0 {
				t.Skip("the queue is empty")
			}
			i := position.Draw(t, "position") % len(model)
			q.Remove(i)
			model = slices.Delete(model, i, i+1)
		}
		t.Repeat(map[string]func(*rapid.T){
			"add": func(*rapid.T) {
				added++
				q.Add(added)
				model = append(model, added)
			},
			"remove the oldest": func(t *rapid.T) { remove(t, rapid.Just(0)) },
			"remove any":        func(t *rapid.T) { remove(t, rapid.IntMin(0)) },
			"clone": func(*rapid.T) {
				original := q
				q = original.Clone()
				clear(original.Items())
			},
			"": func(t *rapid.T) {
				require.True(t, slices.Equal(model, q.Items()), "%v, expected %v", q.Items(), model)
			},
		})
	})
}

func TestASteadyQueueDoesNotAllocate(t *testing.T) {
	var q Queue[int]
	for i := range 1000 {
		q.Add(i)
	}
	// AllocsPerRun does not count its first run, in which the buffer grows.
	allocations := testing.AllocsPerRun(1, func() {
		for i := range 100_000 {
			q.Add(i)
			q.Remove(0)
		}
	})
	require.Zero(t, allocations)
}
