package rafttest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/raft/rafttest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, rafttest.Evidence(),
		raft.ActionRecover, raft.ActionLeaderTimeout, raft.ActionElectionTimeout, raft.ActionHandlePreVoteRequest,
		raft.ActionHandlePreVoteResponse, raft.ActionHandleVoteRequest, raft.ActionHandleVoteResponse, raft.ActionQuorumTimeout,
		raft.ActionPropose, raft.ActionFlush, raft.ActionHeartbeatTimeout, raft.ActionHandleHeartbeat, raft.ActionTransferLeadership, raft.ActionHandleTimeoutNow,
		raft.ActionHandleHeartbeatResponse, raft.ActionHandleAppendRequest, raft.ActionHandleAppendResponse,
		raft.ActionPersist, raft.ActionRead, raft.ActionForwardRead, raft.ActionHandleReadRequest, raft.ActionHandleReadResponse,
		raft.ActionTakeSnapshot, raft.ActionHandleSnapshotRequest, raft.ActionHandleSnapshotResponse,
		raft.ActionChangeMembers, raft.ActionDismiss, raft.ActionHandleDismissal, raft.ActionAskForRepair, raft.ActionHandleRepairRequest,
		raft.ActionHandleRepairResponse, raft.ActionSleep, raft.ActionHandleSleepRequest, raft.ActionHandleCall, "Tick")
}

func TestKeptSchedules(t *testing.T) { evidencetest.Kept(t, rafttest.Evidence(), "testdata/bugs") }

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, rafttest.Evidence())
}

func BenchmarkRefinement(b *testing.B) {
	evidencetest.Speed(b, rafttest.Evidence(), "MCElection", "MCHeartbeats", "MCSnapshot")
}

func system(t *testing.T, c raftmodel.Config) *explore.System {
	t.Helper()
	s, err := raftmodel.System(c)
	require.NoError(t, err)
	return s
}
