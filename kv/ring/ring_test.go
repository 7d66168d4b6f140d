package ring

import (
	"crypto/sha256"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Stored data lies where these rings have put it. If this test fails, the code
// is wrong: the file is never written again.
func TestPlacementNeverChanges(t *testing.T) {
	var b strings.Builder
	small := build(t, Config{Nodes: numbered(2, 2, 1), Replicas: 2, Partitions: 8})
	for p := range small.Partitions() {
		fmt.Fprintln(&b, "partition", p, "owners", small.Owners(p), "fallbacks", small.Fallbacks(p))
	}
	usual, odd := build(t, Config{Nodes: numbered(3)}), build(t, Config{Nodes: numbered(3), Partitions: 1000})
	for _, key := range []string{"", "a", "b", "carts/17", "\x00", "\xff\xfe", "größe", strings.Repeat("long", 10)} {
		fmt.Fprintf(&b, "key %+q: %d of 256, %d of 1000\n", key, usual.Partition(key), odd.Partition(key))
	}
	for _, sizes := range [][]int{{1}, {2}, {3}, {9}, {3, 3, 3}, {1, 2, 6}, {5, 4}, {1, 1, 1, 20}, {100}, {25, 25, 25, 25}} {
		fmt.Fprintf(&b, "zones of %v: fingerprint %016x\n", sizes, build(t, Config{Nodes: numbered(sizes...)}).Fingerprint())
	}
	// Small rings have the rare paths of the bound on loads.
	for nodes := 1; nodes <= 8; nodes++ {
		all := sha256.New()
		zonings(nodes, nil, func(sizes []int) {
			for replicas := 1; replicas <= nodes; replicas++ {
				for partitions := 1; partitions <= 12; partitions++ {
					r := build(t, Config{Nodes: numbered(sizes...), Replicas: replicas, Partitions: partitions})
					for p := range partitions {
						fmt.Fprintln(all, r.Owners(p), r.Fallbacks(p))
					}
				}
			}
		})
		fmt.Fprintf(&b, "all small rings of %d nodes: %x\n", nodes, all.Sum(nil)[:8])
	}
	want, err := os.ReadFile("testdata/placement.txt")
	require.NoError(t, err)
	require.Equal(t, string(want), b.String())
}

func TestDefaults(t *testing.T) {
	for nodes, replicas := range map[int]int{1: 1, 2: 2, 3: 3, 4: 3} {
		r := build(t, Config{Nodes: numbered(nodes)})
		require.Equal(t, replicas, r.Replicas())
		require.Equal(t, build(t, Config{Nodes: numbered(nodes), Replicas: replicas, Partitions: 256}), r)
	}
}

func TestBadConfigs(t *testing.T) {
	for want, c := range map[string]Config{
		"ring: Config.Nodes has 0 nodes, want 1 to 1024":                {},
		"ring: Config.Nodes has 1025 nodes, want 1 to 1024":             {Nodes: numbered(MaxNodes + 1)},
		"ring: Config.Replicas is 3, want 0 to 2, the number of nodes":  {Nodes: numbered(2), Replicas: 3},
		"ring: Config.Replicas is -1, want 0 to 2, the number of nodes": {Nodes: numbered(2), Replicas: -1},
		"ring: Config.Partitions is 16385, want 0 to 16384":             {Nodes: numbered(2), Partitions: MaxPartitions + 1},
		"ring: Config.Nodes has node 0 more than once, want different IDs\n" +
			"ring: Config.Nodes has node 7 more than once, want different IDs\n" +
			"ring: Config.Partitions is -1, want 0 to 16384": {Nodes: []Node{{ID: 7}, {}, {ID: 7}, {}, {}, {ID: 7}}, Partitions: -1},
	} {
		r, err := New(c)
		require.EqualError(t, err, want)
		require.Nil(t, r)
	}
}

func TestLargestConfigs(t *testing.T) {
	check(t, Config{Nodes: numbered(MaxNodes), Replicas: 3, Partitions: 64})
	check(t, Config{Nodes: []Node{{ID: 0}, {ID: math.MaxUint32}}, Replicas: 1, Partitions: MaxPartitions})
}

func TestUnknownPartitionsHaveNoNodes(t *testing.T) {
	r := build(t, Config{Nodes: numbered(5), Partitions: 2})
	for _, p := range []int{-1, 2, math.MaxInt} {
		require.Nil(t, r.Owners(p))
		require.Nil(t, r.Fallbacks(p))
	}
}

func TestAppendingToAResultDoesNotChangeTheRing(t *testing.T) {
	c := Config{Nodes: numbered(5)}
	r := build(t, c)
	_, _ = append(r.Owners(0), 99), append(r.Fallbacks(0), 99)
	require.Equal(t, build(t, c), r)
}

func TestLookupsDoNotAllocate(t *testing.T) {
	r, nodes := build(t, Config{Nodes: numbered(5)}), 0
	require.Zero(t, testing.AllocsPerRun(10, func() {
		p := r.Partition("carts/17")
		nodes = len(r.Owners(p)) + len(r.Fallbacks(p))
	}))
	require.Equal(t, 5, nodes)
}

func TestDifferentRingsHaveDifferentFingerprints(t *testing.T) {
	seen := map[uint64]Config{}
	for _, c := range []Config{
		{Nodes: numbered(4)}, {Nodes: numbered(5)}, {Nodes: numbered(5)[1:]}, {Nodes: numbered(2, 2)}, {Nodes: numbered(1, 3)},
		{Nodes: numbered(4), Replicas: 2}, {Nodes: numbered(4), Partitions: 255},
		{Nodes: numbered(1), Partitions: 1}, {Nodes: numbered(1), Partitions: 2}, {Nodes: []Node{{}}, Partitions: 1},
		{Nodes: numbered(2), Replicas: 1, Partitions: 1}, {Nodes: numbered(2), Replicas: 2, Partitions: 1},
	} {
		fingerprint := build(t, c).Fingerprint()
		require.NotContains(t, seen, fingerprint, "%+v", c)
		seen[fingerprint] = c
	}
}

// Unused zones come first, so a stand-in adds a zone if it can.
func TestFallbacksTakeTheZonesInTurn(t *testing.T) {
	c := Config{Nodes: numbered(3, 3, 3, 3), Replicas: 3}
	r := unbounded(t, c)
	for p := range r.Partitions() {
		for round := range slices.Chunk(slices.Concat(r.Owners(p), r.Fallbacks(p)), 4) {
			zones := map[string]bool{}
			for _, id := range round {
				zones[c.Nodes[id-1].Zone] = true
			}
			require.Len(t, zones, 4)
		}
	}
}

func BenchmarkNew(b *testing.B) {
	for _, size := range [][2]int{{9, 256}, {99, 4096}, {MaxNodes, 256}, {MaxNodes, MaxPartitions}} {
		b.Run(fmt.Sprintf("nodes=%d/partitions=%d", size[0], size[1]), func(b *testing.B) {
			c := Config{Nodes: numbered(size[0]/3, size[0]/3, size[0]/3), Partitions: size[1]}
			for b.Loop() {
				build(b, c)
			}
		})
	}
}
