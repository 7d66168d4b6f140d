package raft_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// pass moves the clocks of some nodes.
func (s *stage) pass(t *testing.T, ticks int, ids ...machine.NodeID) {
	t.Helper()
	for _, id := range slices.Repeat(ids, ticks) {
		s.must(t, explore.Event{Kind: explore.Tick, Node: id})
	}
}

// readsAtOnce reports whether a node answers a read in the same step.
func (s *stage) readsAtOnce(t *testing.T, id machine.NodeID) bool {
	t.Helper()
	return len(s.must(t, ask(id, 50+machine.RequestID(len(s.told)), raft.Read{})).Replies) > 0
}

func TestReadsByLeaseCostNoMessageAndRenewIt(t *testing.T) {
	s := led(t, stageOptions{nodes: 3, lease: 4})
	index, until := s.node(1).Lease()
	require.Equal(t, []any{uint64(1), 2 * time.Second}, []any{index, until})
	_, until = s.node(2).Lease()
	require.Zero(t, until)
	require.True(t, s.readsAtOnce(t, 1))
	s.refuses(t, flush(1))
	require.Empty(t, s.mail)
	for range 9 {
		s.pass(t, 1, 1, 2, 3)
		require.True(t, s.readsAtOnce(t, 1))
		s.settle(t)
	}
	require.Len(t, s.log(1), 4)

	s.must(t, ask(2, 1, raft.Read{}))
	s.settle(t)
	require.Equal(t, []string{"read at 4"}, s.told[1])
	require.Zero(t, s.node(1).Round())

	s.pass(t, 4, 1, 2, 3)
	require.False(t, s.readsAtOnce(t, 1))
	s.settle(t)
	require.Empty(t, s.node(1).Reads(), "a round has answered it")
	require.True(t, s.readsAtOnce(t, 1))
}

// handedOver returns a stage on which node 2 leads, and node 1 does not know it.
func handedOver(t *testing.T) *stage {
	t.Helper()
	s := led(t, stageOptions{nodes: 3, lease: 4, config: careful})
	s.must(t, ask(1, 1, raft.TransferLeadership{To: 2}))
	s.must(t, deliver(2, 1, raft.AppendResponse{Term: 1, Index: 1}))
	s.lost = func(_, to machine.NodeID) bool { return to == 1 }
	s.settle(t)
	s.propose(t, 2, 2, "a")
	return s
}

func TestScenarioR07_TheNextLeaderWaitsForTheLease(t *testing.T) {
	s := handedOver(t)
	s.pass(t, 1, 2) // its clock is fast, within the drift
	for range 4 {
		s.beat(t, 2)
		require.Empty(t, s.told[2])
		require.True(t, s.readsAtOnce(t, 1))
		s.pass(t, 1, 1, 2)
	}
	s.beat(t, 2)
	require.Equal(t, []string{"applied"}, s.told[2])
	require.False(t, s.readsAtOnce(t, 1))
}

// This is what leases do not protect against.
func TestScenarioR07_AClockThatJumpsMakesAReadStale(t *testing.T) {
	s := handedOver(t).alone()
	s.pass(t, 3, 1, 2)
	s.pass(t, 2, 2)
	s.beat(t, 2)
	require.Equal(t, []string{"applied"}, s.told[2])
	s.must(t, ask(1, 3, raft.Read{}))
	require.Equal(t, []string{"read at 1"}, s.told[3], "the write is at 3")
}

func TestScenarioR07_ALeaseOutlivesRestartAndSnapshot(t *testing.T) {
	for _, restart := range []bool{false, true} {
		s := start(t, stageOptions{nodes: 3, lease: 4})
		s.part(2)
		s.elect(t, 1)
		s.compact(t, 1)
		s.heal()
		s.timeOut(t, raft.QuorumTimer, 1, 1)
		s.part(1)
		if restart {
			s.restart(t, 2)
		}
		s.elect(t, 2)
		require.False(t, s.write(t, 2, "a"))
		s.pass(t, 5, 1, 2)
		require.True(t, s.write(t, 2, "b"))
	}
}

// The leader's disk stalls, and it has no quorum without it. Heartbeats go on.
func TestScenarioR38_OnlyCommitmentRenewsALease(t *testing.T) {
	s := led(t, stageOptions{nodes: 2, lease: 4, config: careful})
	s.propose(t, 1, 1, "a")
	for range 4 {
		s.pass(t, 1, 1, 2)
		s.must(t, fire(1, raft.HeartbeatTimer))
		s.must(t, deliver(2, 1, raft.HeartbeatResponse{Term: 1}))
	}
	require.False(t, s.readsAtOnce(t, 1))
	s.settle(t)
	require.Equal(t, []string{"applied"}, s.told[1])
	require.False(t, s.readsAtOnce(t, 1), "the lease counts from when the entry was sent")
}

func TestImpossibleOptionsAreRefused(t *testing.T) {
	one := raftmodel.First(1)
	_, err := raft.NewLeased(raft.Config{Voters: one}, time.Second, -1)
	require.ErrorContains(t, err, "the drift -1ns")
	_, err = raft.NewLeased(raft.Config{Voters: one, Witnesses: one, Quiet: true, NoPreVote: true}, time.Second, 0)
	for _, why := range []string{"listed twice", "fewer than the 1 voters", "excludes NoPreVote"} {
		require.ErrorContains(t, err, why)
	}
}

// A lease of 0 is the first step of enabling leases in a running cluster.
func TestALeaseOfZeroIsValid(t *testing.T) {
	_, err := raft.NewLeased(raft.Config{Voters: raftmodel.First(3)}, 0, time.Second)
	require.NoError(t, err)
}
