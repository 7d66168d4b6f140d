//go:build extended

package sat

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestAgreesWithEnumeration adds random clauses until no assignment is left.
func TestAgreesWithEnumeration(t *testing.T) {
	const variables = 10
	for seed := range uint64(100) {
		rng, s := rand.New(rand.NewPCG(seed, 0)), Solver{}
		s.Grow(variables)
		var given [][]Lit
		excluded, left := make([]bool, 1<<variables), 1<<variables
		for left > 0 {
			var clause []Lit
			for range 2 + rng.IntN(3) {
				clause = append(clause, Lit((1+rng.IntN(variables))*(1-2*rng.IntN(2))))
			}
			for m := range excluded {
				if !excluded[m] && !slices.ContainsFunc(clause, func(l Lit) bool { return m>>(l.Var()-1)&1 == 1 == (l > 0) }) {
					excluded[m], left = true, left-1
				}
			}
			s.Add(clause)
			given = append(given, clause)
			model, refuted := s.Solve(1 << 30)
			require.Equal(t, [2]bool{left > 0, left == 0}, [2]bool{model, refuted}, "seed %d", seed)
			violated := slices.ContainsFunc(given, func(c []Lit) bool { return !slices.ContainsFunc(c, s.Holds) })
			require.False(t, model && violated, "seed %d", seed)
		}
	}
}
