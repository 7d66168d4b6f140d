package raft_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

func quietStage(t *testing.T) *stage {
	t.Helper()
	s := led(t, stageOptions{nodes: 3, config: func(_ machine.NodeID, c *raft.Config) { c.PreVote, c.CheckQuorum, c.Quiet = true, true, true }})
	require.True(t, s.goesQuiet(t))
	return s
}

// goesQuiet lets two election timeouts pass at node 1, and reports whether no timer
// is left.
func (s *stage) goesQuiet(t *testing.T) bool {
	t.Helper()
	s.beat(t, 1)
	for range 2 {
		s.timeOut(t, raft.QuorumTimer, 1)
		s.beat(t, 1)
	}
	return !slices.ContainsFunc(s.nodes, func(n *explore.Node) bool { return len(n.Timers) > 0 })
}

func TestAQuietGroupWakesWithoutAnElection(t *testing.T) {
	s := quietStage(t)
	s.refuses(t, deliver(2, 1, raft.HeartbeatResponse{Term: 1}))
	require.True(t, s.write(t, 1, "a"))
	s.refuses(t, deliver(1, 2, raft.SleepRequest{Term: 1, Index: 1}))
	require.True(t, s.goesQuiet(t))
	s.restart(t, 3)
	require.True(t, s.goesQuiet(t))
	require.EqualValues(t, 2, s.node(3).Commit())
	require.Equal(t, raft.Term(1), s.node(3).Term())
}

func TestTheDeadLeaderOfAQuietGroupIsReplaced(t *testing.T) {
	s := quietStage(t)
	s.must(t, crash(1, 0))
	s.must(t, ask(2, 1, raft.Read{}))
	s.settle(t)
	s.timeOut(t, raft.LeaderTimer, 2, 3)
	s.elect(t, 3)
}

func TestAFollowerThatLagsKeepsTheGroupAwake(t *testing.T) {
	s := quietStage(t)
	s.part(3)
	require.True(t, s.write(t, 1, "a"))
	require.False(t, s.goesQuiet(t))
	s.heal()
	require.True(t, s.goesQuiet(t))
	require.EqualValues(t, 2, s.node(3).Commit())
}

func TestAFollowerThatIsAwakeAloneDisturbsNobody(t *testing.T) {
	s := quietStage(t)
	s.must(t, deliver(1, 3, raft.Heartbeat{Term: 1}))
	s.timeOut(t, raft.ElectionTimer, 3)
	require.True(t, s.goesQuiet(t))
	require.Equal(t, raft.Term(1), s.node(3).Term())
}

func TestAQuietNodeLearnsOfItsRemovalWhenItWakes(t *testing.T) {
	s := quietStage(t)
	s.part(3)
	s.change(t, 1, replog.Voters(1, 2))
	s.heal()
	require.True(t, s.goesQuiet(t))
	require.False(t, s.node(3).Membership().Removed)
	s.must(t, ask(3, 1, raft.Read{}))
	s.settle(t)
	require.True(t, s.node(3).Membership().Removed)
}

func TestALargeGroupCallsOnlyItsVoters(t *testing.T) {
	s := led(t, stageOptions{nodes: 9, spare: 6, config: func(_ machine.NodeID, c *raft.Config) { c.PreVote, c.CheckQuorum, c.Quiet = true, true, true }})
	members := replog.Voters(1, 2, 3)
	for id := machine.NodeID(4); id <= 9; id++ {
		members = plus(members, id, replog.Learner)
	}
	s.change(t, 1, members)
	require.True(t, s.goesQuiet(t))
	s.must(t, ask(9, 1, raft.Read{}))
	require.Len(t, sent[raft.Call](s.mail), 3)
}

func TestARepairedNodeThatKnowsNoMemberCallsItsContacts(t *testing.T) {
	p, err := raft.New(raft.Config{Join: 7, PreVote: true, CheckQuorum: true, Quiet: true, Contacts: []machine.NodeID{2, 4}})
	require.NoError(t, err)
	var out machine.Output
	n := p.Recover(4, p.Empty(4), &out)
	out.Reset()
	n.Step(machine.Fire{Timer: raft.ElectionTimer}, &out)
	require.Equal(t, []machine.Send{{To: 2, Message: raft.Call{}}}, out.Sends)
}
