package ring

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/machine"
)

// configs draws rings of at least so many nodes, with zones of any sizes. Few
// partitions are likely: with them, the bound on loads has most to do.
func configs(least int) *rapid.Generator[Config] {
	return rapid.Custom(func(t *rapid.T) (c Config) {
		zones := rapid.IntRange(0, rapid.IntRange(0, 12).Draw(t, "last zone"))
		for _, id := range rapid.SliceOfNDistinct(rapid.Uint32(), least, 24, rapid.ID).Draw(t, "ids") {
			c.Nodes = append(c.Nodes, Node{machine.NodeID(id), fmt.Sprint(zones.Draw(t, "zone"))})
		}
		c.Replicas = rapid.IntRange(1, len(c.Nodes)-least+1).Draw(t, "replicas")
		c.Partitions = rapid.IntRange(1, 300).Draw(t, "partitions")
		return c
	})
}

// numbered returns the nodes 1, 2, 3, ... in zones of the given sizes.
func numbered(sizes ...int) (nodes []Node) {
	for z, size := range sizes {
		for range size {
			nodes = append(nodes, Node{machine.NodeID(len(nodes) + 1), fmt.Sprint("zone", z)})
		}
	}
	return nodes
}

func build(t require.TestingT, c Config) *Ring {
	r, err := New(c)
	require.NoError(t, err)
	return r
}

// unbounded returns the ring as it would be without the bound on loads.
func unbounded(t require.TestingT, c Config) *Ring {
	c, err := c.complete()
	require.NoError(t, err)
	return rank(c).ring()
}

func loads(r *Ring) map[machine.NodeID]int {
	load := map[machine.NodeID]int{}
	for p := range r.Partitions() {
		for _, id := range r.Owners(p) {
			load[id]++
		}
	}
	return load
}

// gains returns how many partitions each node must fetch when ring a is
// replaced by ring b, and their sum.
func gains(a, b *Ring) (each map[machine.NodeID]int, sum int) {
	each = map[machine.NodeID]int{}
	for p := range b.Partitions() {
		for _, id := range b.Owners(p) {
			if !slices.Contains(a.Owners(p), id) {
				each[id]++
				sum++
			}
		}
	}
	return each, sum
}

// passedOn returns how many replicas the bound on loads has moved.
func passedOn(t require.TestingT, c Config) int {
	_, sum := gains(unbounded(t, c), build(t, c))
	return sum
}

func zoneSizes(c Config) map[string]int {
	size := map[string]int{}
	for _, n := range c.Nodes {
		size[n.Zone]++
	}
	return size
}

// limits returns the limit of the nodes of each zone, computed in another way
// than in the package: with fractions, and without a level.
func limits(c Config) map[string]int {
	size := zoneSizes(c)
	// Whole rounds give each zone a part that is certain.
	part, left := map[string]float64{}, c.Replicas
	var open []string
	for round := 0; ; round++ {
		open = nil
		for zone := range size {
			if size[zone] > round {
				open = append(open, zone)
			}
		}
		if len(open) == 0 || len(open) > left {
			break
		}
		for _, zone := range open {
			part[zone]++
			left--
		}
	}
	// The rest is poured into the open zones, up to one more replica for each.
	poured := func(zone string, height float64) float64 {
		return min(max(height*float64(size[zone])-part[zone], 0), 1)
	}
	low, high := 0.0, 1.0
	for range 60 {
		middle, sum := (low+high)/2, 0.0
		for _, zone := range open {
			sum += poured(zone, middle)
		}
		if sum < float64(left) {
			low = middle
		} else {
			high = middle
		}
	}
	for _, zone := range open {
		part[zone] += poured(zone, low)
	}
	limit := map[string]int{}
	for zone := range size {
		share := int(math.Ceil(part[zone]*float64(c.Partitions)/float64(size[zone]) - 1e-9))
		limit[zone] = share + share/8
	}
	return limit
}

func checkRows(t require.TestingT, c Config, r *Ring) {
	var all []machine.NodeID
	for _, n := range c.Nodes {
		all = append(all, n.ID)
	}
	slices.Sort(all)
	require.Equal(t, c.Partitions, r.Partitions())
	for p := range c.Partitions {
		require.Len(t, r.Owners(p), c.Replicas)
		row := slices.Concat(r.Owners(p), r.Fallbacks(p))
		slices.Sort(row)
		require.True(t, slices.Equal(all, row), "partition %d has the nodes %v", p, row)
	}
}

func checkZones(t require.TestingT, c Config, r *Ring) {
	size, zoneOf := zoneSizes(c), map[machine.NodeID]string{}
	for _, n := range c.Nodes {
		zoneOf[n.ID] = n.Zone
	}
	for p := range c.Partitions {
		count, most := map[string]int{}, 0
		for _, id := range r.Owners(p) {
			count[zoneOf[id]]++
			most = max(most, count[zoneOf[id]])
		}
		require.Len(t, count, min(c.Replicas, len(size)), "the zones of partition %d", p)
		for zone := range size {
			require.GreaterOrEqual(t, count[zone], min(size[zone], most-1), "partition %d is not spread evenly: %v", p, count)
		}
	}
}

func checkLoads(t require.TestingT, c Config, r *Ring) {
	limit, load := limits(c), loads(r)
	for _, n := range c.Nodes {
		require.LessOrEqual(t, load[n.ID], limit[n.Zone], "the load of node %d", n.ID)
	}
}

// check checks all that is promised of one ring. The config has no defaults.
func check(t require.TestingT, c Config) {
	r := build(t, c)
	checkRows(t, c, r)
	checkZones(t, c, r)
	checkLoads(t, c, r)
}

func TestEachNodeIsAnOwnerOrAFallback(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := configs(1).Draw(t, "config")
		checkRows(t, c, build(t, c))
	})
}

func TestOwnersAreSpreadOverZones(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := configs(1).Draw(t, "config")
		checkZones(t, c, build(t, c))
	})
}

func TestLoadsAreBounded(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := configs(1).Draw(t, "config")
		checkLoads(t, c, build(t, c))
	})
}

// The usual case needs no theory: zones of one size give all nodes one share.
func TestEqualZonesHaveEqualShares(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := Config{Nodes: numbered(slices.Repeat([]int{rapid.IntRange(1, 6).Draw(t, "size")}, rapid.IntRange(1, 6).Draw(t, "zones"))...)}
		c.Replicas, c.Partitions = rapid.IntRange(1, len(c.Nodes)).Draw(t, "replicas"), rapid.IntRange(1, 300).Draw(t, "partitions")
		share := (c.Replicas*c.Partitions + len(c.Nodes) - 1) / len(c.Nodes)
		for id, load := range loads(build(t, c)) {
			require.LessOrEqual(t, load, share+share/8, "node %d", id)
		}
	})
}

// The bound takes no more from a node than it must, and orders nothing anew.
func TestTheBoundTakesOnlyWhatIsTooMuch(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := configs(1).Draw(t, "config")
		free, r, limit := unbounded(t, c), build(t, c), limits(c)
		wanted, load := loads(free), loads(r)
		for _, n := range c.Nodes {
			require.GreaterOrEqual(t, load[n.ID], min(wanted[n.ID], limit[n.Zone]), "node %d", n.ID)
		}
		for p := range c.Partitions {
			order := slices.Concat(free.Owners(p), free.Fallbacks(p))
			preferred := func(a, b machine.NodeID) int { return slices.Index(order, a) - slices.Index(order, b) }
			require.True(t, slices.IsSortedFunc(r.Owners(p), preferred) && slices.IsSortedFunc(r.Fallbacks(p), preferred), "partition %d", p)
		}
	})
}

// Each pair of rings is both a join and, read backwards, a departure. The node
// may be the only one of its zone.
func TestANodeMovesOnlyItsShare(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		with := configs(2).Draw(t, "config")
		node, without := with.Nodes[0], with
		without.Nodes = with.Nodes[1:]

		// Without the bound, exactly the node's own partitions move.
		own := loads(unbounded(t, with))[node.ID]
		joined, sum := gains(unbounded(t, without), unbounded(t, with))
		require.Equal(t, own, joined[node.ID])
		require.Equal(t, own, sum, "something moves between nodes that stay")

		// With it, also some of those that it passes on, before or after.
		a, b := build(t, without), build(t, with)
		most := loads(b)[node.ID] + passedOn(t, without) + passedOn(t, with)
		_, joining := gains(a, b)
		_, leaving := gains(b, a)
		require.LessOrEqual(t, joining, most)
		require.LessOrEqual(t, leaving, most)
		require.LessOrEqual(t, loads(b)[node.ID], limits(with)[node.Zone])
	})
}

func TestTheOrderOfNodesAndTheNamesOfZonesDoNotMatter(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := configs(1).Draw(t, "config")
		other := c
		other.Nodes = rapid.Permutation(c.Nodes).Draw(t, "order")
		for i := range other.Nodes {
			other.Nodes[i].Zone = fmt.Sprint(len(other.Nodes[i].Zone)%2, other.Nodes[i].Zone)
		}
		given := slices.Clone(other.Nodes)
		require.Equal(t, build(t, c), build(t, other))
		require.Equal(t, given, other.Nodes, "New has changed its argument")
	})
}

// FuzzRing makes a config from any bytes, two for each node. It is refused for
// a reason, or its ring keeps all promises.
func FuzzRing(f *testing.F) {
	f.Add([]byte{1, 0, 2, 0, 3, 0}, int8(3), int16(1), "")
	f.Add([]byte{1, 0, 2, 1, 3, 1, 4, 2, 5, 2, 6, 2, 7, 3}, int8(3), int16(7), "carts/17")
	f.Add([]byte{1, 0, 1, 1}, int8(-1), int16(MaxPartitions+1), "\xff")
	f.Fuzz(func(t *testing.T, nodes []byte, replicas int8, partitions int16, key string) {
		c, ids := Config{Replicas: int(replicas), Partitions: int(partitions)}, map[byte]bool{}
		for ; len(nodes) >= 2; nodes = nodes[2:] {
			c.Nodes, ids[nodes[0]] = append(c.Nodes, Node{machine.NodeID(nodes[0]), fmt.Sprint(nodes[1])}), true
		}
		if len(c.Nodes)*c.Partitions > 1<<16 {
			t.Skip("large rings take long, and give the bound on loads little to do")
		}
		r, err := New(c)
		if len(ids) == 0 || len(ids) < len(c.Nodes) || c.Replicas < 0 || c.Replicas > len(ids) || c.Partitions < 0 || c.Partitions > MaxPartitions {
			require.Error(t, err)
			return
		}
		require.NoError(t, err)
		c.Replicas, c.Partitions = r.Replicas(), r.Partitions()
		check(t, c)
		require.NotEmpty(t, r.Owners(r.Partition(key)))
	})
}
