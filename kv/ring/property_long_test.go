//go:build extended

package ring

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// TestWhatTheBoundCosts checks the table of docs/internals/eventual.md, and keeps
// the cost from growing. Of each size, 20 rings with other IDs get one more node.
func TestWhatTheBoundCosts(t *testing.T) {
	const rings = 20
	page, err := os.ReadFile("../../docs/internals/eventual.md")
	require.NoError(t, err)
	t.Log("| nodes | partitions | share | fullest node | without the bound | moved by a join: mean | most |")
	for _, row := range []struct {
		nodes, partitions int
		mean, most        float64 // in shares of the new node
	}{{3, 256, 1.05, 1.1}, {9, 256, 1.05, 1.2}, {30, 256, 1.25, 1.5}, {30, 1024, 1.05, 1.2}, {99, 256, 1.5, 2.3}} {
		var fullest, free, mean, most float64
		share := 3 * float64(row.partitions) / float64(row.nodes)
		for seed := range rings {
			with := Config{Partitions: row.partitions}
			for i := range row.nodes + 1 {
				with.Nodes = append(with.Nodes, Node{ID: machine.NodeID(1000*seed + i)})
			}
			without := with
			without.Nodes = with.Nodes[:row.nodes]
			r := build(t, without)
			_, moved := gains(r, build(t, with))
			times := float64(moved) / (3 * float64(row.partitions) / float64(row.nodes+1))
			mean, most = mean+times/rings, max(most, times)
			for _, load := range loads(r) {
				fullest = max(fullest, float64(load)/share)
			}
			for _, load := range loads(unbounded(t, without)) {
				free = max(free, float64(load)/share)
			}
		}
		line := fmt.Sprintf("| %d | %d | %.1f | %.2f | %.2f | %.2f | %.2f |", row.nodes, row.partitions, share, fullest, free, mean, most)
		t.Log(line)
		require.Contains(t, string(page), line)
		require.LessOrEqual(t, mean, row.mean)
		require.LessOrEqual(t, most, row.most)
	}
}
