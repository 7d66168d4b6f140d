package raft_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

func TestAllMembersAreReplacedAtOnce(t *testing.T) {
	s := led(t, stageOptions{nodes: 6, spare: 3, config: careful})
	require.True(t, s.write(t, 1, "a"))
	s.compact(t, 1)
	require.Empty(t, s.node(4).Membership().Members)
	s.changeUntil(t, raft.Final, replog.Voters(4, 5, 6))
	require.ErrorIs(t, s.node(1).Check(raft.Propose{}), raft.ErrTransferring)
	s.settle(t)
	require.Equal(t, raft.Leader, s.node(4).Role(), "no timer has fired")
	require.Contains(t, s.told[changeID][0], "members changed")
	s.requireMembers(t, replog.Voters(4, 5, 6))
	for _, id := range raftmodel.First(3) {
		require.Empty(t, s.at(id).Timers)
		s.restart(t, id)
		require.True(t, s.node(id).Membership().Removed)
		require.Empty(t, s.at(id).Timers)
	}
	require.True(t, s.write(t, 4, "b"))
	require.Zero(t, testing.AllocsPerRun(10, func() { s.node(4).Membership() }))
}

func TestANodeThatDoesNotCatchUpHoldsNothingUp(t *testing.T) {
	s := led(t, stageOptions{nodes: 3, spare: 2})
	s.part(2)
	s.must(t, ask(1, 7, raft.ChangeMembers{Members: replog.Voters(1, 2)}))
	s.beat(t, 1)
	require.Equal(t, replog.Membership{Index: 2, Members: plus(replog.Voters(1), 2, replog.Learner), Changing: true}, s.node(1).Membership())
	require.True(t, s.write(t, 1, "a"))
	s.change(t, 1, replog.Voters(1, 3))
	require.Equal(t, []string{"unknown"}, s.told[7])
	s.change(t, 1, replog.Voters(1, 3))
	s.requireMembers(t, replog.Voters(1, 3))
}

func TestAChangeToMembersWithoutAQuorumWaits(t *testing.T) {
	s := led(t, stageOptions{nodes: 3})
	s.part(3)
	s.must(t, ask(1, 7, raft.ChangeMembers{Members: replog.Voters(1, 3)}))
	s.beat(t, 1)
	require.True(t, s.write(t, 1, "a"))
	s.change(t, 1, replog.Voters(1, 2))
}

func TestALeaderBecomesALearner(t *testing.T) {
	s := led(t, stageOptions{nodes: 2, config: careful})
	members := []replog.Member{{ID: 1, Kind: replog.Learner, Address: "a"}, {ID: 2, Address: "b"}}
	s.change(t, 1, members)
	s.requireMembers(t, members)
	s.part(1)
	require.True(t, s.write(t, 2, "a"))
}

func TestImpossibleChangesAreRefused(t *testing.T) {
	s := led(t, stageOptions{nodes: 4, witnesses: 1})
	s.change(t, 1, plus(replog.Voters(1, 2), 4, replog.Witness))
	for why, members := range map[string][]replog.Member{
		"no voter":              nil,
		"ascending":             replog.Voters(2, 1),
		"node 3 was removed":    replog.Voters(1, 2, 3),
		"cannot become a voter": replog.Voters(1, 2, 4),
		"fewer than the 1":      plus(replog.Voters(1), 4, replog.Witness),
	} {
		err := s.node(1).Check(raft.ChangeMembers{Members: members})
		require.ErrorIs(t, err, replog.ErrMembers)
		require.ErrorContains(t, err, why)
	}
	require.ErrorIs(t, s.node(2).Check(raft.ChangeMembers{Members: replog.Voters(1)}), raft.ErrNotLeader)
}

func TestMalformedMembersAreRefused(t *testing.T) {
	one := replog.Voters(1)
	for why, c := range map[string]raft.Configuration{
		"no voter":               {Old: one},
		"3 is not a known phase": {Phase: 3, Old: one, New: one},
		"a higher node ID":       {Old: one, New: one, Gone: []machine.NodeID{2, 2}},
	} {
		s := start(t, stageOptions{nodes: 2})
		for _, m := range []machine.Message{
			raft.AppendRequest{Term: 1, Entries: []raft.Entry{{Term: 1, Kind: raft.Members, Data: c.Data()}}},
			raft.SnapshotRequest{Term: 1, Snapshot: raft.SnapshotMeta{Index: 1, Term: 1, Members: c.Data(), MembersIndex: 1}},
		} {
			_, err := raft.Codec{}.DecodeMessage(m.AppendTo(nil))
			require.ErrorContains(t, err, why)
			s.refuses(t, deliver(2, 1, m))
		}
	}
}

// Node 2 needs the vote of node 1, whose log is longer (thesis §4.2.2).
func TestTheOnlyNodeWithItsOwnRemovalLeadsOnceMore(t *testing.T) {
	s := led(t, stageOptions{nodes: 2})
	s.changeUntil(t, raft.Final, replog.Voters(2))
	s.mail = nil
	s.restart(t, 1, 2)
	s.timeOut(t, raft.ElectionTimer, 2)
	require.Equal(t, raft.Candidate, s.node(2).Role())
	s.timeOut(t, raft.ElectionTimer, 1)
	require.True(t, s.node(1).Membership().Removed)
	require.True(t, s.write(t, 2, "a"))
}

func TestARemovedNodeFailsItsPendingProposals(t *testing.T) {
	s := led(t, stageOptions{nodes: 3})
	s.part(1)
	s.propose(t, 1, 7, "a")
	s.elect(t, 2)
	s.change(t, 2, replog.Voters(2, 3))
	require.Empty(t, s.told[7])
	s.must(t, deliver(2, 1, raft.Dismissal{}))
	s.settle(t)
	require.Equal(t, []string{"unknown"}, s.told[7])
}

func TestTheSurvivorGoesOnAlone(t *testing.T) {
	s := led(t, stageOptions{nodes: 4, spare: 1})
	s.change(t, 1, replog.Voters(1, 2, 3, 4))
	s.compact(t, 1)
	require.True(t, s.write(t, 1, "a"))
	s.changeUntil(t, raft.Joint, replog.Voters(2, 3))
	records, err := s.protocols[1].Survive(s.at(1).Durable, []machine.Durable{s.at(2).Durable})
	require.NoError(t, err)
	s = newStage(t, stageOptions{nodes: 1, disks: map[machine.NodeID][]machine.Record{1: records}}).alone()
	s.must(t, recovery(1))
	s.elect(t, 1)
	s.requireMembers(t, replog.Voters(1))
	require.True(t, s.write(t, 1, "b"))
	require.Equal(t, []string{"1:a", "1:-", "1:-", "2:-", "2:b"}, s.log(1))
}

func TestScenarioR02_NoChangeBeforeTheLeadersOwnEntry(t *testing.T) {
	s := led(t, stageOptions{nodes: 3})
	s.must(t, fire(2, raft.ElectionTimer))
	s.must(t, persist(2))
	s.must(t, deliver(3, 2, raft.VoteResponse{Term: 2, Granted: true}))
	change := raft.ChangeMembers{Members: replog.Voters(2, 3)}
	require.ErrorIs(t, s.node(2).Check(change), raft.ErrChanging)
	s.settle(t)
	s.must(t, ask(2, 1, change))
	require.ErrorIs(t, s.node(2).Check(change), raft.ErrChanging, "one change at a time")
}

// The old majority alone neither wins nor raises its term, so it blocks nobody
// when the network heals.
func TestScenarioR10_PreVoteNeedsBothMajorities(t *testing.T) {
	s := led(t, stageOptions{nodes: 5, spare: 2, config: careful})
	s.changeUntil(t, raft.Joint, replog.Voters(3, 4, 5))
	s.part(4, 5)
	s.settle(t)
	require.Equal(t, raft.Joint, s.phase(1), "the old majority alone commits nothing")
	s.must(t, crash(1, 0))
	s.timeOut(t, raft.ElectionTimer, 2, 3, 4, 5, 2, 3)
	require.Equal(t, raft.Term(1), s.node(3).Term())
	s.heal()
	s.elect(t, 3)
	s.requireMembers(t, replog.Voters(3, 4, 5))
}

func TestScenarioR12_ALearnerThatWasPromotedVotes(t *testing.T) {
	s := led(t, stageOptions{nodes: 3, spare: 1})
	s.change(t, 1, plus(replog.Voters(1, 2), 3, replog.Learner))
	s.changeUntil(t, raft.Joint, replog.Voters(1, 2, 3))
	s.part(3)
	s.settle(t)
	s.part(1)
	require.Equal(t, replog.Learner, s.node(3).Membership().Members[2].Kind)
	s.elect(t, 2)
}

// After a restart, nodes 2 and 3 do not know that the change is committed. They are
// a majority of the old members only.
func TestScenarioR13_CandidatesUseTheMembersInTheirLog(t *testing.T) {
	s := led(t, stageOptions{nodes: 5, spare: 2})
	s.change(t, 1, replog.Voters(1, 2, 3, 4, 5))
	s.part(2, 3)
	s.restart(t, 2, 3)
	require.True(t, s.write(t, 1, "a"))
	require.Zero(t, s.node(2).Commit())
	s.timeOut(t, raft.ElectionTimer, 2)
	require.Equal(t, raft.Candidate, s.node(2).Role())
}

func TestScenarioR14_TheNextLeaderCompletesAChangeOnce(t *testing.T) {
	for _, phase := range []raft.Phase{raft.CatchingUp, raft.Joint, raft.Final} {
		s := led(t, stageOptions{nodes: 4, spare: 1})
		s.changeUntil(t, phase, replog.Voters(2, 3, 4))
		s.must(t, crash(1, 0))
		s.settle(t)
		require.Equal(t, phase, s.phase(2))
		s.elect(t, 2)
		s.beat(t, 2)
		s.requireMembers(t, replog.Voters(2, 3, 4))
		require.Len(t, slices.DeleteFunc(slices.Clone(s.node(2).Entries()), func(e raft.Entry) bool { return e.Kind != raft.Members }), 3)
	}
}

func TestScenarioR15_TheJointConfigurationOutlivesSnapshotAndRestart(t *testing.T) {
	s := led(t, stageOptions{nodes: 3})
	s.changeUntil(t, raft.Joint, replog.Voters(1))
	require.Equal(t, raft.Joint, s.phase(1), "it is not left before it is committed")
	for s.node(1).Commit() < 3 {
		step, err := s.oneOf(raftmodel.First(3))
		require.NoError(t, err)
		require.NotNil(t, step)
	}
	s.must(t, ask(1, 1, raft.TakeSnapshot{Index: 3, Size: 1}))
	s.must(t, persist(1))
	s.restart(t, 1)
	require.Empty(t, s.log(1))
	require.Equal(t, replog.Membership{Index: 3, Members: replog.Voters(1), Outgoing: replog.Voters(1, 2, 3), Changing: true}, s.node(1).Membership())
	s.elect(t, 1)
	s.requireMembers(t, replog.Voters(1))
}

func TestScenarioR16_MembersGoWithTheirEntry(t *testing.T) {
	for _, snapshot := range []bool{false, true} {
		s := led(t, stageOptions{nodes: 3})
		s.part(1)
		require.False(t, s.write(t, 1, "a"))
		s.changeUntil(t, raft.CatchingUp, replog.Voters(1))
		s.elect(t, 2)
		if snapshot {
			s.compact(t, 2)
		}
		require.Greater(t, s.node(1).Membership().Index, s.node(2).Commit())
		s.heal()
		s.beat(t, 2)
		s.timeOut(t, raft.QuorumTimer, 2, 2)
		require.Equal(t, snapshot, s.node(1).Snapshot().Index > 0)
		s.requireMembers(t, replog.Voters(1, 2, 3))
		require.Equal(t, []string{"unknown"}, s.told[changeID])
	}
}

func TestScenarioR23_OnlyVotersTakeOver(t *testing.T) {
	s := led(t, stageOptions{nodes: 5, witnesses: 1})
	s.change(t, 1, plus(plus(replog.Voters(1, 2), 3, replog.Learner), 5, replog.Witness))
	for _, id := range []machine.NodeID{3, 4, 5} {
		require.ErrorIs(t, s.node(1).Check(raft.TransferLeadership{To: id}), raft.ErrNoTarget)
		s.refuses(t, deliver(1, id, raft.TimeoutNow{Term: 1}))
	}
	s.part(2)
	s.must(t, ask(1, 1, raft.TransferLeadership{}))
	s.settle(t)
	s.heal()
	s.beat(t, 1)
	require.Equal(t, raft.Leader, s.node(2).Role())
}

// Neither pre-vote nor check-quorum is needed for this.
func TestScenarioR30_ANodeThatMissedItsRemovalIsTold(t *testing.T) {
	s := led(t, stageOptions{nodes: 4})
	s.change(t, 1, plus(replog.Voters(1, 2, 3), 4, replog.Learner))
	s.part(3, 4)
	s.change(t, 1, replog.Voters(1, 2))
	s.timeOut(t, raft.ElectionTimer, 3, 3)
	s.heal()
	s.timeOut(t, raft.ElectionTimer, 3, 4)
	require.True(t, s.node(3).Membership().Removed)
	require.True(t, s.node(4).Membership().Removed)
	require.Equal(t, raft.Term(1), s.node(1).Term())
	require.True(t, s.write(t, 1, "a"))
}

func TestScenarioR35_ANodeVotesForACandidateThatItDoesNotKnow(t *testing.T) {
	s := led(t, stageOptions{nodes: 4, spare: 1})
	s.part(3)
	s.change(t, 1, replog.Voters(1, 3, 4))
	s.part(1)
	require.Equal(t, replog.Voters(1, 2, 3), s.node(3).Membership().Members)
	s.elect(t, 4)
}

func TestScenarioR39_ACandidateTakesTheSnapshot(t *testing.T) {
	s := start(t, stageOptions{nodes: 3, config: careful, disks: map[machine.NodeID][]machine.Record{3: raftmodel.Disk(1, 0)}})
	s.part(3)
	s.elect(t, 1)
	s.compact(t, 1)
	s.timeOut(t, raft.ElectionTimer, 3)
	require.Equal(t, raft.PreCandidate, s.node(3).Role())
	s.heal()
	s.timeOut(t, raft.QuorumTimer, 1)
	s.must(t, deliver(2, 1, raft.HeartbeatResponse{Term: 1}))
	s.timeOut(t, raft.QuorumTimer, 1) // the chunk is sent again, and no heartbeat
	require.Equal(t, s.node(1).Snapshot(), s.node(3).Snapshot())
	require.Equal(t, raft.Follower, s.node(3).Role())
}
