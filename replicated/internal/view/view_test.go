package view_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm/replog"
)

var withLearner = []replog.Member{{ID: 1}, {ID: 2, Kind: replog.Learner}}

// stub is a machine that only reports its fields.
type stub struct {
	replog.Node
	leader  machine.NodeID
	term    uint64
	members replog.Membership
}

func (s stub) Reign() (machine.NodeID, uint64) { return s.leader, s.term }
func (s stub) Membership() replog.Membership   { return s.members }

func next(v *view.View, leader machine.NodeID, term uint64, m replog.Membership) (*view.View, bool) {
	next, differs := v.Next(stub{leader: leader, term: term, members: m})
	return &next, differs
}

func TestAChangeOfTheMembers(t *testing.T) {
	joint := replog.Membership{Index: 5, Members: replog.Voters(1, 2), Outgoing: withLearner, Changing: true}
	v, _ := next(fake.View(1, 1, withLearner...), 1, 1, joint)
	require.False(t, v.Votes(2))
	require.EqualValues(t, 1, v.Version, "the leader keeps the version during a change")
	follower, _ := next(fake.View(2, 1, withLearner...), 2, 1, joint)
	require.EqualValues(t, 6, follower.Version)

	v, _ = next(v, 1, 1, replog.Membership{Index: 6, Members: joint.Members, Changing: true})
	require.Equal(t, []machine.NodeID{2}, v.Promoting)

	v, _ = next(v, 1, 1, replog.Membership{Index: 6, Members: joint.Members})
	require.True(t, v.Votes(2))
	require.EqualValues(t, 7, v.Version)
	require.EqualValues(t, 1, v.Elections)
	_, differs := next(v, 1, 1, v.Membership)
	require.False(t, differs)
}

func TestRemovalIsFinal(t *testing.T) {
	v, _ := next(fake.View(2, 1), 0, 1, replog.Membership{Removed: true})
	require.EqualValues(t, 2, v.Leader)
	require.Zero(t, v.PublicLeader())
	_, differs := next(v, 3, 2, replog.Membership{})
	require.False(t, differs)
}

func TestAnUnchangedViewCostsNoAllocation(t *testing.T) {
	v := fake.View(0, 0)
	var m machine.Machine = stub{}
	require.Zero(t, testing.AllocsPerRun(10, func() { v.Next(m) }))
}

func TestNeighborsInALargeGroup(t *testing.T) {
	for name, test := range map[string]struct {
		self           replog.Kind
		leader         machine.NodeID
		voter, learner bool
	}{
		"the leader":                 {replog.Voter, 1, true, true},
		"a voter":                    {replog.Voter, 2, true, false},
		"a learner":                  {replog.Learner, 2, false, false},
		"a learner without a leader": {replog.Learner, 0, true, false},
	} {
		h := view.Neighborhood{Sparse: true, Self: replog.Member{ID: 1, Kind: test.self}, Leader: test.leader}
		require.Equal(t, test.voter, h.Has(3, false), name)
		require.Equal(t, test.learner, h.Has(4, true), name)
		require.True(t, h.Has(2, false), name)
	}
}

func TestAwaitLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := fake.NewNode()
		time.AfterFunc(time.Second, func() { n.Elect(2, 1) })
		v, err := n.Views.AwaitLeader(t.Context())
		require.NoError(t, err)
		require.True(t, v.Follows())

		n.Elect(0, 2)
		n.Stop()
		_, err = n.Views.AwaitLeader(t.Context())
		require.ErrorIs(t, err, lifecycle.ErrClosed)
	})
}
