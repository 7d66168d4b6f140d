package quorum

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// DisjointError reports a phase 1 quorum and a phase 2 quorum that do not
// intersect. Such quorums could choose two different values.
type DisjointError struct{ Phase1, Phase2 []machine.NodeID }

func (e *DisjointError) Error() string {
	return fmt.Sprintf("%v is a quorum of phase 1 and %v one of phase 2, but they have no node in common; make quorums larger", e.Phase1, e.Phase2)
}

// newSystem returns a system of these members without rules, and what is wrong
// with them.
func newSystem(ids []machine.NodeID) (s System, wrong []error) {
	s.members = slices.Clone(ids)
	slices.Sort(s.members)
	if len(ids) == 0 {
		wrong = append(wrong, errors.New("there are no nodes"))
	}
	if len(ids) > MostMembers {
		wrong = append(wrong, fmt.Errorf("there are %d nodes, expected at most %d", len(ids), MostMembers))
	}
	for i := 1; i < len(s.members); i++ {
		if s.members[i-1] == s.members[i] {
			wrong = append(wrong, fmt.Errorf("node %d is listed twice", s.members[i]))
		}
	}
	return s, wrong
}

// place returns the place of a member.
func (s System) place(id machine.NodeID) int {
	at, _ := slices.BinarySearch(s.members, id)
	return at
}

func invalid(wrong []error) error { return fmt.Errorf("quorum: %w", errors.Join(wrong...)) }
