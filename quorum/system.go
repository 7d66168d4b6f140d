package quorum

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// System defines which sets of its members are quorums. It is immutable. The
// zero value has no members and no quorums.
type System struct {
	members []machine.NodeID // ascending
	rules   []rule           // a quorum is one by all of them
	text    string
	encoded string
}

// rule defines which sets are quorums. A superset of a quorum is a quorum.
type rule interface {
	phase1(votes Set) bool
	phase2(votes Set) bool
	// moved returns the rule for a system in which the member at place i is at
	// places[i].
	moved(places []int) rule
}

// Members returns the nodes that can vote, in ascending order.
func (s System) Members() []machine.NodeID { return slices.Clone(s.members) }

// Has reports whether a node is a member.
func (s System) Has(id machine.NodeID) bool {
	_, found := slices.BinarySearch(s.members, id)
	return found
}

// Add returns votes with the vote of node id added. It returns votes unchanged
// if the node is not a member.
func (s System) Add(votes Set, id machine.NodeID) Set {
	if at, found := slices.BinarySearch(s.members, id); found {
		votes |= 1 << at
	}
	return votes
}

// Nodes returns the members in a set, in ascending order.
func (s System) Nodes(set Set) []machine.NodeID {
	nodes := make([]machine.NodeID, 0, set.Len())
	for i, id := range s.members {
		if set.holds(1 << i) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// Phase1 reports whether votes form a phase 1 quorum, which a proposer needs to
// start a ballot.
func (s System) Phase1(votes Set) bool {
	for _, r := range s.rules {
		if !r.phase1(votes) {
			return false
		}
	}
	return len(s.rules) > 0
}

// Phase2 reports whether votes form a phase 2 quorum, which chooses a value.
func (s System) Phase2(votes Set) bool {
	for _, r := range s.rules {
		if !r.phase2(votes) {
			return false
		}
	}
	return len(s.rules) > 0
}

// String describes the system in words.
func (s System) String() string { return s.text }
