//go:build proof

package quorum

import "github.com/tenet-go/tenet/machine"

// Listed is Members without the copy. It exists only in proofs.
func (s System) Listed() []machine.NodeID { return s.members }

// Rules are what decides on a quorum. They exist only in proofs.
type Rules []rule

// Rules returns the system's own slice.
func (s System) Rules() Rules { return s.rules }

// Sample is a rule with one element of its list, as a value that can be compared.
type Sample struct {
	threshold             *threshold
	first, second, length int
	weight                int
	row                   Set
}

// Sample returns the rule at i with its element at j, as far as they exist.
func (all Rules) Sample(i, j int) (s Sample) {
	if i < 0 || i >= len(all) {
		return s
	}
	if r, ok := all[i].(*threshold); ok && r != nil {
		s = Sample{threshold: r, first: r.first, second: r.second, length: len(r.weights)}
		if 0 <= j && j < len(r.weights) {
			s.weight = r.weights[j]
		}
	}
	if r := all.Rows(i); 0 <= j && j < len(r) {
		s.length, s.row = len(r), r[j]
	}
	return s
}

// Rows returns the rule at i if it is that of a grid.
func (all Rules) Rows(i int) []Set {
	r, _ := all[i].(rows)
	return r
}
