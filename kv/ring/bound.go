package ring

import (
	"cmp"
	"slices"
	"sort"
)

// slack is the part of its share that a node may own beyond it: an eighth. With
// less, more partitions move between nodes that stay.
const slack = 8

// shares returns, for each zone, how many partitions each of its nodes owns if
// the load is as even as the zones allow, rounded up.
func (pl *placement) shares() []int {
	// The owners of a partition are taken in rounds, one from each zone that has a
	// node left. Only the last round leaves a choice.
	rounds := 0
	for taken := 0; taken < pl.Replicas; rounds++ {
		for _, size := range pl.size {
			if size > rounds {
				taken++
			}
		}
	}
	// zoneLoad is the load of a zone whose nodes each get as near to level as the
	// rounds allow.
	zoneLoad := func(size, level int) int {
		least, most := min(size, rounds-1), min(size, rounds)
		return min(max(level*size, least*pl.Partitions), most*pl.Partitions)
	}
	level := sort.Search(pl.Partitions, func(level int) bool {
		total := 0
		for _, size := range pl.size {
			total += zoneLoad(size, level)
		}
		return total >= pl.Replicas*pl.Partitions
	})
	shares := make([]int, len(pl.size))
	for z, size := range pl.size {
		shares[z] = (zoneLoad(size, level) + size - 1) / size
	}
	return shares
}

// bound lets each node pass on what it owns beyond its limit.
func (pl *placement) bound() {
	shares, limit := pl.shares(), make([]int, len(pl.Nodes))
	for n, z := range pl.zone {
		limit[n] = shares[z] + shares[z]/slack
	}
	for n := range pl.Nodes {
		for pl.load[n] > limit[n] {
			pl.relieve(n, limit)
		}
	}
}

// move says that a node gives a partition away.
type move struct{ from, partition int }

// relieve takes one partition from a node. Nearly always a node with room can
// take it. If not, a full node takes it and passes on another one: the search
// is breadth first, for an augmenting path. There always is one, because the
// shares are a fractional flow within the limits, and so a whole one exists.
func (pl *placement) relieve(full int, limit []int) {
	reached := map[int]move{full: {}} // by which move
	for queue := []int{full}; len(queue) > 0; queue = queue[1:] {
		from := queue[0]
		for _, p := range pl.owned(from) {
			for _, n := range pl.order[p] {
				to := int(n)
				if _, seen := reached[to]; seen || !pl.mayMove(p, from, to) {
					continue
				}
				reached[to] = move{from, p}
				if pl.load[to] < limit[to] {
					for ; to != full; to = reached[to].from {
						pl.apply(reached[to], to)
					}
					return
				}
				queue = append(queue, to)
			}
		}
	}
	panic("ring: broken invariant: the limits leave room for all partitions")
}

// owned returns the partitions of a node, first those that prefer it least. A
// node that joins is likely to take just these, so fewer move in all.
func (pl *placement) owned(n int) (partitions []int) {
	for p, owns := range pl.owns[n] {
		if owns {
			partitions = append(partitions, p)
		}
	}
	slices.SortFunc(partitions, func(a, b int) int { return cmp.Compare(pl.score(a, n), pl.score(b, n)) })
	return partitions
}

// mayMove reports whether a node can take a partition from an owner and leave
// the owners as evenly spread over the zones as they are.
func (pl *placement) mayMove(p, from, to int) bool {
	if pl.owns[to][p] {
		return false
	}
	lead := 0 // how many more owners the zone of from has
	for _, n := range pl.owners[p] {
		switch pl.zone[n] {
		case pl.zone[from]:
			lead++
		case pl.zone[to]:
			lead--
		}
	}
	return lead > 0
}

func (pl *placement) apply(m move, to int) {
	owners := pl.owners[m.partition]
	owners[slices.Index(owners, uint16(m.from))] = uint16(to)
	pl.owns[m.from][m.partition], pl.owns[to][m.partition] = false, true
	pl.load[m.from]--
	pl.load[to]++
}
