package ring

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/internal/hashing"
)

// placement is a ring while it is built. Nodes are indexes into Config.Nodes.
// It uses integers only, so that every processor gets the same result.
type placement struct {
	Config
	zone []int // of each node, an index into size
	size []int // of each zone, in nodes

	order  [][]uint16 // of each partition: all nodes, the preferred one first
	owners [][]uint16 // of each partition
	owns   [][]bool   // by node and partition
	load   []int      // of each node, in partitions
}

// score says how much a partition prefers a node. It depends on no other node,
// which is why little moves when nodes come and go. There are no ties.
func (pl *placement) score(p, n int) uint64 {
	return hashing.Mix(hashing.Mix(uint64(p)<<32|uint64(pl.Nodes[n].ID)) + hashing.Golden)
}

// rank gives each partition the nodes that it prefers, whatever their loads.
func rank(c Config) *placement {
	pl := &placement{Config: c, load: make([]int, len(c.Nodes))}
	zones := map[string]int{}
	for _, node := range c.Nodes {
		z, known := zones[node.Zone]
		if !known {
			z, pl.size = len(pl.size), append(pl.size, 0)
			zones[node.Zone] = z
		}
		pl.size[z]++
		pl.zone = append(pl.zone, z)
		pl.owns = append(pl.owns, make([]bool, c.Partitions))
	}
	for p := range c.Partitions {
		order := pl.preference(p)
		pl.order = append(pl.order, order)
		pl.owners = append(pl.owners, slices.Clone(order[:c.Replicas]))
		for _, n := range pl.owners[p] {
			pl.owns[n][p] = true
			pl.load[n]++
		}
	}
	return pl
}

// preference orders the nodes for a partition: the best of each zone, then the
// second best of each zone, and so on, each round by score.
func (pl *placement) preference(p int) []uint16 {
	order, score := make([]uint16, len(pl.Nodes)), make([]uint64, len(pl.Nodes))
	for n := range order {
		order[n], score[n] = uint16(n), pl.score(p, n)
	}
	slices.SortFunc(order, func(a, b uint16) int { return cmp.Compare(score[b], score[a]) })

	round, seen := make([]int, len(order)), make([]int, len(pl.size))
	for _, n := range order {
		round[n] = seen[pl.zone[n]]
		seen[pl.zone[n]]++
	}
	slices.SortStableFunc(order, func(a, b uint16) int { return cmp.Compare(round[a], round[b]) })
	return order
}
