package quorum

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// rows is the rule of a grid. The rows have no member in common.
type rows []Set

func (r rows) phase1(votes Set) bool { return slices.ContainsFunc(r, votes.holds) }

func (r rows) phase2(votes Set) bool {
	for _, row := range r {
		if votes&row == 0 {
			return false
		}
	}
	return true
}

func (r rows) moved(places []int) rule {
	all := make(rows, len(r))
	for i, row := range r {
		for from, to := range places {
			if row.holds(1 << from) {
				all[i] |= 1 << to
			}
		}
	}
	return all
}

// Grid returns a system in which a whole row is a phase 1 quorum, and one node
// from each row is a phase 2 quorum. Rows may differ in length. If each row is
// a data center, a decision needs one node in each, and phase 1 needs only one
// data center.
func Grid(lines ...[]machine.NodeID) (System, error) {
	s, wrong := newSystem(slices.Concat(lines...))
	for i, line := range lines {
		if len(line) == 0 {
			wrong = append(wrong, fmt.Errorf("row %d is empty", i+1))
		}
	}
	if len(wrong) > 0 {
		return System{}, invalid(wrong)
	}
	grid := make(rows, len(lines))
	s.encoded = numbers(kindGrid, len(lines))
	for i, line := range lines {
		for _, id := range line {
			grid[i] = s.Add(grid[i], id)
		}
		s.encoded += list(s.Nodes(grid[i]))
	}
	s.rules, s.text = []rule{grid}, fmt.Sprintf("grid of the rows %v", lines)
	return s, nil
}

// Joint returns a system whose quorums are quorums of both a and b, for use
// while b replaces a. Its quorums intersect those of a, those of b, and each
// other.
func Joint(a, b System) (System, error) {
	if len(a.members) == 0 || len(b.members) == 0 {
		return System{}, invalid([]error{errors.New("one of the joined systems has no members")})
	}
	union := slices.Concat(a.members, b.members)
	slices.Sort(union)
	s, wrong := newSystem(slices.Compact(union))
	if len(a.rules)+len(b.rules) > mostRules {
		wrong = append(wrong, errTooManyRules)
	}
	if len(wrong) > 0 {
		return System{}, invalid(wrong)
	}
	for _, old := range []System{a, b} {
		places := make([]int, len(old.members))
		for i, id := range old.members {
			places[i] = s.place(id)
		}
		for _, r := range old.rules {
			s.rules = append(s.rules, r.moved(places))
		}
	}
	s.text, s.encoded = fmt.Sprintf("%v, and %v", a, b), numbers(kindJoint)+a.encoded+b.encoded
	return s, nil
}
