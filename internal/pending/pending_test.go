package pending

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

type result string

func (r result) String() string           { return string(r) }
func (r result) AppendTo(b []byte) []byte { return append(b, r...) }

// The orders of proposals across terms are rare in the tests of whole logs.
func TestSettle(t *testing.T) {
	ps := Proposals[Proposal]{Of: func(p Proposal) Proposal { return p }, NotApplied: result("lost")}
	a, b, c := Proposal{3, 1, 1}, Proposal{4, 1, 2}, Proposal{3, 2, 3}
	for _, test := range []struct {
		commit, term     uint64 // the committed entries are of term
		applied, waiting []Proposal
		lost             int
	}{
		{2, 1, nil, []Proposal{a, b, c}, 0},
		{3, 1, []Proposal{a}, []Proposal{b}, 1},
		{3, 2, []Proposal{c}, []Proposal{b}, 1},
		{4, 1, []Proposal{a, b}, nil, 1},
		{4, 3, nil, nil, 3},
	} {
		shared := []Proposal{a, b, c}
		queue, out := shared, &machine.Output{}
		applied := ps.Settle(&queue, test.commit, func(p Proposal) bool { return p.Term == test.term }, out)
		require.True(t, slices.Equal(test.applied, applied), "%+v: %v", test, applied)
		require.True(t, slices.Equal(test.waiting, queue), "%+v: %v", test, queue)
		require.Len(t, out.Replies, test.lost)
		require.Equal(t, []Proposal{a, b, c}, shared, "a clone must not change")
	}
}

func TestSettleOfOneTermDoesNotAllocate(t *testing.T) {
	ps := Proposals[Proposal]{Of: func(p Proposal) Proposal { return p }}
	all, out := []Proposal{{1, 1, 1}, {2, 1, 2}, {3, 1, 3}}, &machine.Output{}
	require.Zero(t, testing.AllocsPerRun(3, func() {
		queue := all
		ps.Settle(&queue, 2, func(Proposal) bool { return true }, out)
	}))
}

func TestReserve(t *testing.T) {
	var ps Proposals[Proposal]
	queue := make([]Proposal, 1, 3)
	ps.Reserve(&queue, 2)
	require.Equal(t, 3, cap(queue))
	ps.Reserve(&queue, 3)
	require.Greater(t, cap(queue), minCapacity)
}

func TestResolve(t *testing.T) {
	out := &machine.Output{Replies: []machine.Reply{{}, {After: AllWrites}}}
	Resolve(out, 7)
	require.Equal(t, []machine.Reply{{}, {After: 7}}, out.Replies)
}
