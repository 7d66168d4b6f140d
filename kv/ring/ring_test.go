package ring

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/machine"
)

func TestOwnersAndFallbacksAreAllNodes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var c Config
		ids := rapid.SliceOfNDistinct(rapid.Uint32(), 1, 12, rapid.ID).Draw(t, "ids")
		var all []machine.NodeID
		for _, id := range ids {
			c.Nodes = append(c.Nodes, Node{machine.NodeID(id), fmt.Sprint(rapid.IntRange(0, 4).Draw(t, "zone"))})
			all = append(all, machine.NodeID(id))
		}
		c.Replicas, c.Partitions = rapid.IntRange(1, len(ids)).Draw(t, "replicas"), rapid.IntRange(1, 64).Draw(t, "partitions")
		r, err := New(c)
		require.NoError(t, err)
		for p := range r.Partitions() {
			require.Len(t, r.Owners(p), c.Replicas)
			require.ElementsMatch(t, all, slices.Concat(r.Owners(p), r.Fallbacks(p)))
		}
	})
}
