// Package quorum implements Raft's majority and joint quorums, for protocol
// authors. Any two quorums intersect (Raft §5.2, §5.3).
package quorum

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// Majority is a set of voters in which more than half are a quorum. It is
// sorted and has no duplicates.
type Majority []machine.NodeID

// Size returns the smallest number of voters that is a quorum.
func (m Majority) Size() int { return len(m)/2 + 1 }

// Has reports whether a node is a voter.
func (m Majority) Has(id machine.NodeID) bool { return slices.Contains(m, id) }

// Holds reports whether a quorum says yes.
func (m Majority) Holds(yes func(id machine.NodeID) bool) bool {
	count := 0
	for _, id := range m {
		if yes(id) {
			count++
		}
	}
	return count >= m.Size()
}

// Committed returns the largest index up to which a quorum has the log. The
// function index returns the index up to which a voter has it. Without voters,
// the result is 0.
func (m Majority) Committed(index func(id machine.NodeID) uint64) uint64 {
	if len(m) == 0 {
		return 0
	}
	var array [7]uint64
	indexes := array[:0]
	for _, id := range m {
		indexes = append(indexes, index(id))
	}
	slices.Sort(indexes)
	return indexes[len(m)-m.Size()]
}

// Joint is one Majority, or two while the members change. A quorum is a quorum
// of each (Raft §6).
type Joint []Majority

// Voters returns the voters of all majorities, in order.
func (j Joint) Voters() []machine.NodeID {
	var all []machine.NodeID
	for _, m := range j {
		all = append(all, m...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Has reports whether a node is a voter of any majority.
func (j Joint) Has(id machine.NodeID) bool {
	return slices.ContainsFunc(j, func(m Majority) bool { return m.Has(id) })
}

// Holds reports whether a quorum of each majority says yes.
func (j Joint) Holds(yes func(id machine.NodeID) bool) bool {
	for _, m := range j {
		if !m.Holds(yes) {
			return false
		}
	}
	return true
}

// Committed returns the largest index up to which a quorum of each majority has
// the log.
func (j Joint) Committed(index func(id machine.NodeID) uint64) uint64 {
	least := j[0].Committed(index)
	for _, m := range j[1:] {
		least = min(least, m.Committed(index))
	}
	return least
}
