//go:build extended

package exhaustive_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
)

// TestSearchFindsTheSameWithFiles takes the same systems each time, because few
// systems have the right size for it.
func TestSearchFindsTheSameWithFiles(t *testing.T) {
	complete, spilled := 0, 0
	for seed := range uint64(45) {
		sys := scrambleSystem(&scramble{seed: seed, nodes: 1 + int(seed/9%2), values: 2, sends: 1 - int(seed/9%2)}, explore.Network(seed%3), int(seed/3%3))
		want := search(sys, naiveWorlds)
		found := compare(t, sys, want, exhaustive.Options{Workers: int(seed%2) + 1, Memory: 1})
		if found.Complete {
			complete++
		}
		if found.Complete && found.Spilled > 0 {
			spilled++
		}
	}
	require.Greater(t, complete, 15)
	require.Greater(t, spilled, 3)
}
