//go:build extended

package fairpath

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/internal/paged"
)

// The tests of package liveness compare Find with the definitions, on graphs
// that fit into one page.

const atoms = 5

// drawGraph returns a graph whose steps stay near their states, so that it has
// many components. Even atoms are often true, and odd ones rarely.
func drawGraph(seed uint64, pool *paged.Pool) *Graph {
	const states = 300
	r, g := rand.New(rand.NewPCG(seed, 0)), NewGraph(pool, atoms)
	g.AddInitial(0)
	for from := range states {
		for _, to := range []int{from + 1, from + r.IntN(12) - 2} {
			label := make([]byte, atoms)
			for i := range label {
				if r.IntN(100) < []int{70, 2}[i%2] {
					label[i] = 1
				}
			}
			if 0 <= to && to < states {
				g.AddStep(uint64(to), label)
			}
		}
		g.AddState()
	}
	return g
}

// TestStrongFairnessOnDisk compares the search of components without banned
// edges, in a pool of four pages, with the same fairness as a formula in memory.
func TestStrongFairnessOnDisk(t *testing.T) {
	fair := []Fairness{{Enabled: 0, Taken: 1, Strong: true}, {Enabled: 2, Taken: 3, Strong: true}}
	f := Always(Eventually(Atom(4)))
	whole := f
	for _, c := range fair {
		whole = And(whole, Or(Eventually(Always(Not(Atom(c.Enabled)))), Always(Eventually(Atom(c.Taken)))))
	}
	cases, found := sample.Of(uint64(200)), uint64(0)
	for seed := range cases {
		want, err := Exists(t.Context(), drawGraph(seed, paged.NewPool("", 0)), nil, whole)
		require.NoError(t, err)
		pool := paged.NewPool(t.TempDir(), 4<<10)
		g := drawGraph(seed, pool)
		l, err := Find(t.Context(), g, fair, f)
		require.NoError(t, err)
		if require.Equal(t, want, l != nil, "seed %d", seed); want {
			found++
			requireFairLoop(t, g, l)
		}
		pool.Close()
	}
	require.InDelta(t, cases/2, found, float64(cases)*0.45, "both answers occur")
}

func requireFairLoop(t *testing.T, g *Graph, l *Lasso) {
	at, occurs := l.Initial, make([]byte, atoms)
	follow := func(steps []uint64) {
		clear(occurs)
		for _, step := range steps {
			begin, end := g.Steps(at)
			require.True(t, begin <= step && step < end)
			for atom, holds := range g.Label(step) {
				occurs[atom] |= holds
			}
			at = g.End(step)
		}
	}
	follow(l.Prefix)
	entry := at
	follow(l.Loop)
	require.Equal(t, entry, at)
	require.True(t, occurs[0] <= occurs[1] && occurs[2] <= occurs[3] && occurs[4] == 1, "atoms in the loop: %v", occurs)
}
