package ring

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// zonings calls f with each way to divide n nodes into zones, by their sizes.
func zonings(n int, sizes []int, f func(sizes []int)) {
	if n == 0 {
		f(sizes)
	}
	for size := 1; size <= n && (len(sizes) == 0 || size <= sizes[len(sizes)-1]); size++ {
		zonings(n-size, append(sizes, size), f)
	}
}

// With few partitions, a share is a fraction and the limits leave no room to
// spare. All small rings are built. In some of them, no node with room can take
// a partition of the node that has too many.
func TestScenarioB01_EverySmallRingHasRoom(t *testing.T) {
	indirect := 0
	for nodes := 1; nodes <= 7; nodes++ {
		zonings(nodes, nil, func(sizes []int) {
			for replicas := 1; replicas <= nodes; replicas++ {
				for partitions := 1; partitions <= 8; partitions++ {
					c := Config{Nodes: numbered(sizes...), Replicas: replicas, Partitions: partitions}
					require.NotPanics(t, func() { check(t, c) }, "%+v", c)
					excess, limit, load := 0, limits(c), loads(unbounded(t, c))
					for _, n := range c.Nodes {
						excess += max(load[n.ID]-limit[n.Zone], 0)
					}
					if passedOn(t, c) > excess {
						indirect++
					}
				}
			}
		})
	}
	require.Positive(t, indirect, "no ring needs a path of several moves")
}

func TestScenarioB02_FewPartitionsGoToDifferentNodes(t *testing.T) {
	for nodes := 2; nodes <= 20; nodes++ {
		for partitions := 2; partitions <= nodes; partitions++ {
			r := build(t, Config{Nodes: numbered(nodes), Replicas: 1, Partitions: partitions})
			require.Len(t, loads(r), partitions, "%d nodes", nodes)
		}
	}
}

// Keys that differ in their last characters fill the partitions as evenly as
// random ones: χ² has the mean n-1 and the variance 2(n-1).
func TestScenarioB02_SimilarKeysFillAllPartitions(t *testing.T) {
	const keys = 20_000
	for _, partitions := range []int{2, 7, 256} {
		r := build(t, Config{Nodes: numbered(3), Partitions: partitions})
		for _, format := range []string{"%d", "carts/%08d", "%d/cart", "%b"} {
			count := make([]float64, partitions)
			for i := range keys {
				count[r.Partition(fmt.Sprintf(format, i))]++
			}
			mean, chi2, freedom := keys/float64(partitions), 0.0, float64(partitions-1)
			for _, n := range count {
				chi2 += (n - mean) * (n - mean) / mean
			}
			over := max(chi2-freedom, 0)
			require.Less(t, over*over, 25*2*freedom, "five deviations: %q in %d partitions", format, partitions)
		}
	}
}

// A ring has no Add and no Remove, so it has no past. A node that is listed twice
// is refused, since it might have two zones or be two owners of a partition.
func TestScenarioB03_ANodeIsListedOnce(t *testing.T) {
	nodes := numbered(2, 2)
	for _, twice := range []Node{nodes[1], {nodes[1].ID, "elsewhere"}} {
		_, err := New(Config{Nodes: append(slices.Clone(nodes), twice)})
		require.EqualError(t, err, "ring: Config.Nodes has node 2 more than once, want different IDs")
	}
	r := build(t, Config{Nodes: slices.Delete(slices.Clone(nodes), 1, 2)})
	for p := range r.Partitions() {
		require.NotContains(t, slices.Concat(r.Owners(p), r.Fallbacks(p)), nodes[1].ID)
	}
}
