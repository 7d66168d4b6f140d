package kvindex

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

type item struct {
	key     Key
	summary Summary
}

func (i item) Key() Key         { return i.key }
func (i item) Summary() Summary { return i.summary }

const universe = 3000

func keyOf(i int) Key { return Key{uint64(i / 1000), fmt.Sprintf("%04d", i)} }

// audit checks the sizes and summaries of a subtree, and counts its nodes.
func audit(t *testing.T, s subtree[item]) (nodes int) {
	if s.node == nil {
		return 0
	}
	stored := s.summary
	s.summarize()
	require.True(t, s.size() > 0 && s.size() <= degree && stored == s.summary)
	for _, child := range s.children {
		nodes += audit(t, child)
	}
	return nodes + 1
}

// compare checks a tree against an array, in which missing items are zero.
func compare(t *testing.T, random *rand.Rand, tree *Tree[item], model []item) {
	present := func(items []item, f Filter) []item {
		return slices.DeleteFunc(slices.Clone(items), func(i item) bool { return i == item{} || !f(i.summary) })
	}
	require.LessOrEqual(t, audit(t, tree.root), 3+tree.Len()/8, "small nodes are merged")
	require.Len(t, present(model, Any), tree.Len())
	require.True(t, slices.Equal(present(model, Any), slices.Collect(tree.All(Everything, Any))))
	from, to, revision := random.IntN(universe), random.IntN(universe), random.Uint64N(300)
	r, within := Range{keyOf(from), keyOf(to)}, model[from:max(from, to)]
	for _, f := range []Filter{LiveAt(revision), DueBefore(revision)} {
		require.True(t, slices.Equal(present(within, f), slices.Collect(tree.All(r, f))))
	}
	require.EqualValues(t, len(present(within, LiveAt(revision))), tree.Count(r, revision, func(item) bool { return true }))
}

// The tree grows and shrinks in different orders, with copies that must not change.
func TestTreeIsASortedSet(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	shuffled := random.Perm(universe)
	for _, order := range []func(int) int{
		func(i int) int { return i }, func(i int) int { return universe - 1 - i }, func(i int) int { return shuffled[i] },
	} {
		var tree, frozen Tree[item]
		var model, then [universe]item
		for step := range 4 * universe {
			i, round := order(step%universe), step/universe
			got, _ := tree.Get(keyOf(i))
			require.Equal(t, model[i], got)
			if deletions := [...]int{1, 3, 9, 10}[round]; random.IntN(10) < deletions {
				model[i] = item{}
				tree.Delete(keyOf(i))
			} else {
				first := random.Uint64N(100)
				model[i] = item{keyOf(i), Summary{random.Uint64N(2), first, first + random.Uint64N(100), random.Uint64N(10_000)}}
				tree.Set(model[i])
			}
			if step%500 == 499 {
				compare(t, random, &tree, model[:])
				compare(t, random, &frozen, then[:])
				frozen, then = tree.Freeze(), model
			}
		}
		require.Zero(t, tree.Len())
	}
}
