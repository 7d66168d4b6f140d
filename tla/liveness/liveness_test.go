package liveness

import (
	"context"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// formula is a Formula with its meaning: whether it is true from step i of a path
// whose steps from loop on are repeated.
type formula struct {
	*Formula
	holds func(path []Step, loop, i int) bool
}

func atom(n int) formula {
	return formula{Atom(n), func(path []Step, _, i int) bool { return path[i].Label.Has(n) }}
}

func not(f formula) formula {
	return formula{Not(f.Formula), func(path []Step, loop, i int) bool { return !f.holds(path, loop, i) }}
}

func and(f, g formula) formula {
	return formula{And(f.Formula, g.Formula), func(path []Step, loop, i int) bool { return f.holds(path, loop, i) && g.holds(path, loop, i) }}
}

func or(f, g formula) formula {
	return formula{Or(f.Formula, g.Formula), not(and(not(f), not(g))).holds}
}

func eventually(f formula) formula {
	return formula{Eventually(f.Formula), func(path []Step, loop, i int) bool {
		for j := min(i, loop); j < len(path); j++ {
			if f.holds(path, loop, j) {
				return true
			}
		}
		return false
	}}
}

func always(f formula) formula { return formula{Always(f.Formula), not(eventually(not(f))).holds} }

func fairness(f Fairness) formula {
	disabled := always(eventually(not(atom(f.Enabled))))
	if f.Strong {
		disabled = eventually(always(not(atom(f.Enabled))))
	}
	return formula{f.Formula(), or(disabled, always(eventually(atom(f.Taken)))).holds}
}

// bruteForce tries all lassos of up to 7 steps.
func bruteForce(g *Graph, f formula, states []int, path []Step) bool {
	last := states[len(path)]
	for loop := range path {
		if states[loop] == last && f.holds(path, loop, 0) {
			return true
		}
	}
	return len(path) < 7 && slices.ContainsFunc(g.Steps[last], func(s Step) bool {
		return bruteForce(g, f, append(states, s.To), append(path, s))
	})
}

// atoms are on both sides of the boundaries between the words of a packed step.
var atoms = []int{0, 23, 24, 88}

func drawAtom(r *rand.Rand) int { return atoms[r.IntN(len(atoms))] }

func drawFormula(r *rand.Rand, depth int) formula {
	if depth == 0 {
		return atom(drawAtom(r))
	}
	a, b := drawFormula(r, depth-1), drawFormula(r, r.IntN(depth))
	return []formula{not(a), and(a, b), or(a, b), always(a), eventually(a)}[r.IntN(5)]
}

func drawGraph(r *rand.Rand) *Graph {
	g := &Graph{Steps: make([][]Step, 1+r.IntN(5))}
	g.Initial = []int{0, r.IntN(len(g.Steps))}
	for from := range g.Steps {
		for range min(r.IntN(6), 2) {
			label := make([]byte, slices.Max(atoms)+1)
			for _, i := range atoms {
				label[i] = byte(r.IntN(2))
			}
			g.Steps[from] = append(g.Steps[from], Step{To: r.IntN(len(g.Steps)), Label: Label(label)})
		}
	}
	return g
}

func TestFindAgreesWithTheDefinitions(t *testing.T) {
	const cases = 10_000
	found := 0
	for seed := range uint64(cases) {
		r := rand.New(rand.NewPCG(seed, 0))
		g, f := drawGraph(r), drawFormula(r, r.IntN(6))
		whole := f
		var fair []Fairness
		for i := range r.IntN(4) {
			fair = append(fair, Fairness{drawAtom(r), drawAtom(r), r.IntN(2) == 0})
			whole = and(whole, fairness(fair[i]))
		}
		l, err := Find(t.Context(), g, fair, f.Formula)
		require.NoError(t, err)
		if len(fair) < 3 {
			same, err := Find(t.Context(), g, nil, whole.Formula)
			require.NoError(t, err)
			require.Equal(t, l == nil, same == nil, "seed %d: fairness as a formula", seed)
		}
		if l == nil {
			for _, initial := range g.Initial {
				require.False(t, bruteForce(g, whole, []int{initial}, nil), "seed %d", seed)
			}
			continue
		}
		found++
		require.Contains(t, g.Initial, l.Initial, "seed %d", seed)
		path, states := slices.Concat(l.Prefix, l.Loop), []int{l.Initial}
		for i, s := range path {
			require.Contains(t, g.Steps[states[i]], s, "seed %d", seed)
			states = append(states, s.To)
		}
		require.NotEmpty(t, l.Loop, "seed %d", seed)
		require.Equal(t, states[len(l.Prefix)], states[len(path)], "seed %d", seed)
		require.True(t, whole.holds(path, len(l.Prefix), 0), "seed %d", seed)
	}
	require.InDelta(t, cases/2, found, cases/4, "both answers are frequent")
}

func TestFindSaysWhenItCannotTell(t *testing.T) {
	g, f := &Graph{Initial: []int{0}, Steps: [][]Step{{{Label: "\x01"}}}}, Atom(0)
	for range MostOperators {
		f = Always(f)
	}
	l, err := Find(t.Context(), g, nil, f)
	require.NoError(t, err)
	require.NotNil(t, l)
	_, err = Find(t.Context(), g, nil, Always(f))
	require.ErrorContains(t, err, "expected at most 63")

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = Find(ctx, g, nil, f)
	require.ErrorIs(t, err, context.Canceled)
}
