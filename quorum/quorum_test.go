package quorum_test

import (
	"math/bits"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// most is how many nodes the exhaustive tests have at most.
const most = 7

func nodes(n int) []machine.NodeID {
	ids := make([]machine.NodeID, n)
	for i := range ids {
		ids[i] = machine.NodeID(10 * (i + 1))
	}
	return ids
}

// disjoint looks for a quorum of phase 1 of a and one of phase 2 of b without a
// common node, by trying all sets. Both are sets of the nodes, as bits.
func disjoint(a, b quorum.System, nodes []machine.NodeID) (first, second []machine.NodeID, found bool) {
	for set := range 1 << len(nodes) {
		first, second = nil, nil
		for i, id := range nodes {
			if set>>i&1 == 1 {
				first = append(first, id)
			} else {
				second = append(second, id)
			}
		}
		if a.Phase1(votes(a, first)) && b.Phase2(votes(b, second)) {
			return first, second, true
		}
	}
	return nil, nil, false
}

func votes(s quorum.System, nodes []machine.NodeID) (votes quorum.Set) {
	for _, id := range nodes {
		votes = s.Add(votes, id)
	}
	return votes
}

// requireCounterexample requires that an error names two quorums without a
// common node, whose weights are large enough.
func requireCounterexample(t require.TestingT, err error, weight func(machine.NodeID) int, phase1, phase2 int) {
	var e *quorum.DisjointError
	require.ErrorAs(t, err, &e)
	sum := func(nodes []machine.NodeID) (sum int) {
		for _, id := range nodes {
			sum += weight(id)
		}
		return sum
	}
	require.GreaterOrEqual(t, sum(e.Phase1), phase1)
	require.GreaterOrEqual(t, sum(e.Phase2), phase2)
	for _, id := range e.Phase1 {
		require.NotContains(t, e.Phase2, id)
	}
}

// TestScenarioP15_QuorumsThatDoNotMeetAreRefused tries all sizes of quorums: the
// constructor accepts them if and only if each quorum of phase 1 meets each of
// phase 2.
func TestScenarioP15_QuorumsThatDoNotMeetAreRefused(t *testing.T) {
	accepted := 0
	for n := 1; n <= most; n++ {
		for phase1 := 1; phase1 <= n; phase1++ {
			for phase2 := 1; phase2 <= n; phase2++ {
				s, err := quorum.Flexible(phase1, phase2, nodes(n)...)
				if phase1+phase2 <= n {
					requireCounterexample(t, err, func(machine.NodeID) int { return 1 }, phase1, phase2)
					continue
				}
				require.NoError(t, err)
				accepted++
				_, _, found := disjoint(s, s, nodes(n))
				require.False(t, found)
				for set := range quorum.Set(1) << n {
					require.Equal(t, bits.OnesCount64(uint64(set)) >= phase1, s.Phase1(set))
					require.Equal(t, set.Len() >= phase2, s.Phase2(set))
				}
			}
		}
	}
	require.Equal(t, 84, accepted)
	_, err := quorum.Flexible(2, 2, 1, 2, 3, 4)
	require.EqualError(t, err, "quorum: [1 2] is a quorum of phase 1 and [3 4] one of phase 2, but they have no node in common; make quorums larger")
}

func TestMajority(t *testing.T) {
	for n := 1; n <= most; n++ {
		s, err := quorum.Majority(nodes(n)...)
		require.NoError(t, err)
		for set := range quorum.Set(1) << n {
			require.Equal(t, 2*set.Len() > n, s.Phase1(set))
			require.Equal(t, s.Phase1(set), s.Phase2(set))
		}
	}
}

// TestWeights tries all weights from 1 to 3 of up to 5 nodes, and all sizes. Here
// sizes that add up to no more than the total may be right: two nodes of weight
// 2 have no quorum of weight 3 without both.
func TestWeights(t *testing.T) {
	generous := 0
	for n := 1; n <= 5; n++ {
		for code := range pow(3, n) {
			members, total := make([]quorum.Member, n), 0
			for i, id := range nodes(n) {
				members[i] = quorum.Member{ID: id, Weight: code/pow(3, i)%3 + 1}
				total += members[i].Weight
			}
			for phase1 := 1; phase1 <= total; phase1++ {
				for phase2 := 1; phase2 <= total; phase2++ {
					if checkWeights(t, members, phase1, phase2) && phase1+phase2 <= total {
						generous++
					}
				}
			}
		}
	}
	require.Positive(t, generous)
}

func pow(base, exponent int) int {
	p := 1
	for range exponent {
		p *= base
	}
	return p
}

// checkWeights compares a system of weights with its definition, and reports
// whether it is accepted.
func checkWeights(t require.TestingT, members []quorum.Member, phase1, phase2 int) bool {
	possible := false
	for set := range 1 << len(members) {
		inside, outside := 0, 0
		for i, m := range members {
			if set>>i&1 == 1 {
				inside += m.Weight
			} else {
				outside += m.Weight
			}
		}
		possible = possible || inside >= phase1 && outside >= phase2
	}
	_, err := quorum.Weighted(phase1, phase2, members...)
	if !possible {
		require.NoError(t, err)
		return true
	}
	requireCounterexample(t, err, func(id machine.NodeID) int {
		return members[slices.IndexFunc(members, func(m quorum.Member) bool { return m.ID == id })].Weight
	}, phase1, phase2)
	return false
}

func TestLargeWeights(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		members := make([]quorum.Member, rapid.IntRange(1, 10).Draw(t, "nodes"))
		total := 0
		for i := range members {
			members[i] = quorum.Member{ID: machine.NodeID(i), Weight: rapid.IntRange(1, 5_000).Draw(t, "weight")}
			total += members[i].Weight
		}
		checkWeights(t, members, rapid.IntRange(1, total).Draw(t, "phase1"), rapid.IntRange(1, total).Draw(t, "phase2"))
	})
}

// TestGrid tries all ways to put up to 7 nodes into rows.
func TestGrid(t *testing.T) {
	for n := 1; n <= most; n++ {
		for cuts := range 1 << (n - 1) {
			grid := [][]machine.NodeID{nil}
			for i, id := range nodes(n) {
				if i > 0 && cuts>>(i-1)&1 == 1 {
					grid = append(grid, nil)
				}
				grid[len(grid)-1] = append(grid[len(grid)-1], id)
			}
			s, err := quorum.Grid(grid...)
			require.NoError(t, err)
			_, _, found := disjoint(s, s, nodes(n))
			require.False(t, found)
			var column []machine.NodeID
			for _, row := range grid {
				require.True(t, s.Phase1(votes(s, row)))
				require.False(t, s.Phase1(votes(s, row[1:])))
				require.Equal(t, len(grid) == 1, s.Phase2(votes(s, row)))
				column = append(column, row[len(row)-1])
			}
			require.True(t, s.Phase2(votes(s, column)))
			require.False(t, s.Phase2(votes(s, column[1:])))
		}
	}
}

// TestJoint joins all majorities of two or three of five nodes, and a grid, with
// each other. Joint quorums meet those of both systems, in both directions: so
// decisions before, during and after the change know of each other.
func TestJoint(t *testing.T) {
	all := nodes(5)
	var systems []quorum.System
	for set := range 1 << len(all) {
		var some []machine.NodeID
		for i, id := range all {
			if set>>i&1 == 1 {
				some = append(some, id)
			}
		}
		if len(some) == 2 || len(some) == 3 {
			s, err := quorum.Majority(some...)
			require.NoError(t, err)
			systems = append(systems, s)
		}
	}
	grid, err := quorum.Grid(all[1:3], all[3:])
	require.NoError(t, err)
	systems = append(systems, grid)
	apart := 0
	for _, a := range systems {
		for _, b := range systems {
			joint, err := quorum.Joint(a, b)
			require.NoError(t, err)
			if _, _, found := disjoint(a, b, all); found {
				apart++
			}
			for _, pair := range [][2]quorum.System{{joint, joint}, {joint, a}, {a, joint}, {joint, b}, {b, joint}} {
				first, second, found := disjoint(pair[0], pair[1], all)
				require.False(t, found, "%v: %v, %v", joint, first, second)
			}
			for set := range 1 << len(all) {
				var some []machine.NodeID
				for i, id := range all {
					if set>>i&1 == 1 {
						some = append(some, id)
					}
				}
				require.Equal(t, a.Phase2(votes(a, some)) && b.Phase2(votes(b, some)), joint.Phase2(votes(joint, some)))
			}
		}
	}
	require.Positive(t, apart, "without the joint system, quorums may not meet")
}

// TestScenarioP04_VotesAreCountedOnceAndOfMembersOnly: a vote that comes twice,
// or from somebody else, changes nothing.
func TestScenarioP04_VotesAreCountedOnceAndOfMembersOnly(t *testing.T) {
	s, err := quorum.Majority(1, 2, 3)
	require.NoError(t, err)
	v := votes(s, []machine.NodeID{2, 2, 2, 4, 0, 99})
	require.Equal(t, 1, v.Len())
	require.Equal(t, []machine.NodeID{2}, s.Nodes(v))
	require.False(t, s.Phase1(v))
	require.False(t, s.Has(4))
	require.True(t, s.Phase1(s.Add(v, 3)))
}

// TestJointSystemsAreJoined: a joint system may be one of those that are joined.
func TestJointSystemsAreJoined(t *testing.T) {
	first, err := quorum.Majority(1, 2, 3)
	require.NoError(t, err)
	second, err := quorum.Majority(3, 4, 5)
	require.NoError(t, err)
	third, err := quorum.Majority(5, 6, 7)
	require.NoError(t, err)
	both, err := quorum.Joint(first, second)
	require.NoError(t, err)
	all, err := quorum.Joint(third, both)
	require.NoError(t, err)
	require.True(t, all.Phase2(votes(all, []machine.NodeID{2, 3, 5, 6})))
	for _, id := range []machine.NodeID{2, 3, 5, 6} {
		some := slices.DeleteFunc([]machine.NodeID{2, 3, 5, 6}, func(other machine.NodeID) bool { return other == id })
		require.False(t, all.Phase2(votes(all, some)), "without %d", id)
	}
}

func TestMistakesAreListed(t *testing.T) {
	_, err := quorum.Weighted(0, 9, quorum.Member{ID: 1, Weight: 1}, quorum.Member{ID: 1, Weight: 0}, quorum.Member{ID: 2, Weight: 1 << 20})
	for _, want := range []string{
		"node 1 is listed twice", "the weight of node 1 is 0, expected 1 to 65536", "the weight of node 2 is 1048576",
		"the weights add up to 65537, expected at most 65536", "quorums of phase 1 need 0, expected 1 to",
	} {
		require.ErrorContains(t, err, want)
	}
	for want, make := range map[string]func() (quorum.System, error){
		"there are no nodes":                       func() (quorum.System, error) { return quorum.Majority() },
		"there are 65 nodes, expected at most 64":  func() (quorum.System, error) { return quorum.Majority(nodes(65)...) },
		"quorums of phase 2 need 4, expected 1 to": func() (quorum.System, error) { return quorum.Flexible(1, 4, 1, 2, 3) },
		"row 2 is empty":                           func() (quorum.System, error) { return quorum.Grid([]machine.NodeID{1}, nil) },
		"node 7 is listed twice":                   func() (quorum.System, error) { return quorum.Grid([]machine.NodeID{7}, []machine.NodeID{7}) },
		"has no members":                           func() (quorum.System, error) { return quorum.Joint(quorum.System{}, quorum.System{}) },
	} {
		s, err := make()
		require.ErrorContains(t, err, want)
		require.Empty(t, s.String())
		require.False(t, s.Phase1(^quorum.Set(0)), "a system that is not valid has no quorums")
		require.False(t, s.Phase2(^quorum.Set(0)))
	}
	_, err = quorum.Majority(nodes(64)...)
	require.NoError(t, err)
	a, err := quorum.Majority(nodes(40)...)
	require.NoError(t, err)
	b, err := quorum.Majority(1, 2, 3, 4, 5, 6, 7, 8, 9, 11, 12, 13, 14, 15, 16, 17, 18, 19, 21, 22, 23, 24, 25, 26, 27)
	require.NoError(t, err)
	_, err = quorum.Joint(a, b)
	require.ErrorContains(t, err, "there are 65 nodes")
	var e *quorum.DisjointError
	require.NotErrorAs(t, err, &e)
}

func TestCountingDoesNotAllocate(t *testing.T) {
	grid, err := quorum.Grid(nodes(6)[:3], nodes(6)[3:])
	require.NoError(t, err)
	majority, err := quorum.Majority(nodes(7)...)
	require.NoError(t, err)
	s, err := quorum.Joint(grid, majority)
	require.NoError(t, err)
	reached := false
	require.Zero(t, testing.AllocsPerRun(100, func() {
		v := s.Add(s.Add(0, 10), 20)
		reached = reached || s.Phase1(v) || s.Phase2(v)
	}))
	require.False(t, reached)
}

func TestMembersAreCopies(t *testing.T) {
	ids := []machine.NodeID{3, 1, 2}
	s, err := quorum.Majority(ids...)
	require.NoError(t, err)
	ids[0], s.Members()[0] = 9, 9
	require.Equal(t, []machine.NodeID{1, 2, 3}, s.Members())
}
