package exhaustive_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

// Random protocols are not monotone, so a message that has no effect now often
// has one later.
func TestReductionsCoverRandomProtocols(t *testing.T) {
	sample.Rapid(t)
	compared := 0
	rapid.Check(t, func(t *rapid.T) {
		p := &scramble{seed: rapid.Uint64().Draw(t, "seed"), nodes: 2, values: rapid.IntRange(2, 4).Draw(t, "values"), sends: 2}
		sys := scrambleSystem(p, explore.Unreliable, rapid.IntRange(0, 1).Draw(t, "crashes"))
		sys.Reducible = &explore.Reducible{}
		if evidencetest.Reduces(t, sys, sample.Of(2_000)) {
			compared++
		}
	})
	require.Positive(t, compared)
}

func TestFalseSymmetryIsAnError(t *testing.T) {
	for want, sets := range map[string][][]machine.NodeID{
		"not symmetric": {{0, 1}}, "expected disjoint sets": {{0, 1}, {1, 0}}, "of the nodes [0 1]": {{0, 7}},
	} {
		sys := scrambleSystem(&scramble{seed: 1, nodes: 2, values: 3, sends: 2}, explore.Unreliable, 0)
		sys.Reducible = &explore.Reducible{Symmetric: sets}
		_, err := exhaustive.Check(t.Context(), sys, exhaustive.Options{Reduce: exhaustive.NodeSymmetry})
		require.ErrorContains(t, err, want)
	}
}
