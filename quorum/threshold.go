package quorum

import (
	"fmt"
	"math/bits"

	"github.com/tenet-go/tenet/machine"
)

// threshold is the rule that a quorum needs a minimum total weight.
type threshold struct {
	weights       []int // by place
	first, second int
}

func (r *threshold) phase1(votes Set) bool { return r.weight(votes) >= r.first }
func (r *threshold) phase2(votes Set) bool { return r.weight(votes) >= r.second }

func (r *threshold) weight(votes Set) int {
	sum := 0
	for rest := uint64(votes); rest != 0; rest &= rest - 1 {
		sum += r.weights[bits.TrailingZeros64(rest)]
	}
	return sum
}

func (r *threshold) moved(places []int) rule {
	weights := make([]int, MostMembers)
	for i, weight := range r.weights {
		if weight > 0 {
			weights[places[i]] = weight
		}
	}
	return &threshold{weights, r.first, r.second}
}

// disjoint returns a quorum of phase 1 whose complement is a quorum of phase 2.
// If there is none, each quorum of phase 1 meets each of phase 2.
//
// The weight of such a quorum is at least first, and at most what second leaves
// of the total. So it looks for a set with such a weight, adding one member after
// the other: last[w] is the member by which the weight w was first reached.
func (r *threshold) disjoint() (phase1 Set, found bool) {
	total := 0
	for _, weight := range r.weights {
		total += weight
	}
	most := total - r.second
	last := make([]int8, most+1)
	for i := range last {
		last[i] = -1
	}
	for member, weight := range r.weights {
		for w := most; w >= weight; w-- {
			if last[w] < 0 && (w == weight || last[w-weight] >= 0) {
				last[w] = int8(member)
			}
		}
	}
	for w := r.first; w <= most; w++ {
		if last[w] < 0 {
			continue
		}
		for left := w; left > 0; left -= r.weights[last[left]] {
			phase1 |= 1 << last[left]
		}
		return phase1, true
	}
	return 0, false
}

// Majority returns a system in which more than half of the nodes form a quorum.
func Majority(nodes ...machine.NodeID) (System, error) {
	return named(numbers(kindMajority), "majority of %[3]v", len(nodes)/2+1, len(nodes)/2+1, nodes)
}

// Flexible returns a system in which any phase1 nodes form a phase 1 quorum,
// and any phase2 nodes form a phase 2 quorum. The sum phase1+phase2 must exceed
// the number of nodes. A small phase2 speeds up decisions, but phase 1 then
// needs more nodes.
func Flexible(phase1, phase2 int, nodes ...machine.NodeID) (System, error) {
	return named(numbers(kindFlexible, phase1, phase2), "any %d in phase 1 and any %d in phase 2 of %v", phase1, phase2, nodes)
}

// named returns the system in which each node has the weight 1. head begins its
// encoding, and text describes it.
func named(head, text string, phase1, phase2 int, nodes []machine.NodeID) (System, error) {
	members := make([]Member, len(nodes))
	for i, id := range nodes {
		members[i] = Member{id, 1}
	}
	s, err := Weighted(phase1, phase2, members...)
	if err == nil {
		s.text, s.encoded = fmt.Sprintf(text, phase1, phase2, s.members), head+list(s.members)
	}
	return s, err
}

// Member is a node and the weight of its vote, which is at least 1.
type Member struct {
	ID     machine.NodeID
	Weight int
}

// MostWeight is the maximum total weight of a System.
const MostWeight = 1 << 16

// Weighted returns a system in which a phase 1 quorum has a total weight of at
// least phase1, and a phase 2 quorum has a total weight of at least phase2.
func Weighted(phase1, phase2 int, members ...Member) (System, error) {
	ids := make([]machine.NodeID, len(members))
	for i, m := range members {
		ids[i] = m.ID
	}
	s, wrong := newSystem(ids)
	total := 0
	for _, m := range members {
		if m.Weight < 1 || m.Weight > MostWeight {
			wrong = append(wrong, fmt.Errorf("the weight of node %d is %d, expected 1 to %d", m.ID, m.Weight, MostWeight))
		}
		total += max(0, min(m.Weight, MostWeight))
	}
	if total > MostWeight {
		wrong = append(wrong, fmt.Errorf("the weights add up to %d, expected at most %d", total, MostWeight))
	}
	for phase, size := range []int{phase1, phase2} {
		if len(members) > 0 && (size < 1 || size > total) {
			wrong = append(wrong, fmt.Errorf("quorums of phase %d need %d, expected 1 to %d", phase+1, size, total))
		}
	}
	if len(wrong) > 0 {
		return System{}, invalid(wrong)
	}
	r := &threshold{make([]int, len(s.members)), phase1, phase2}
	for _, m := range members {
		r.weights[s.place(m.ID)] = m.Weight
	}
	if first, found := r.disjoint(); found {
		return System{}, invalid([]error{&DisjointError{s.Nodes(first), s.Nodes(^first)}})
	}
	s.rules = []rule{r}
	s.text = fmt.Sprintf("weights %v of %v, %d in phase 1 and %d in phase 2", r.weights, s.members, phase1, phase2)
	s.encoded = numbers(kindWeighted, phase1, phase2) + list(s.members) + numbers(r.weights...)
	return s, nil
}
