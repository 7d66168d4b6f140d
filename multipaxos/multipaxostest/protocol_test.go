package multipaxostest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/multipaxos/multipaxostest"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

func TestCodeRefinesSpec(t *testing.T) {
	evidencetest.Refines(t, multipaxostest.Evidence(),
		multipaxos.ActionRecover, multipaxos.ActionLeaderTimeout, multipaxos.ActionElectionTimeout, multipaxos.ActionHandleCanvass,
		multipaxos.ActionHandleSupport, multipaxos.ActionHandlePrepare, multipaxos.ActionHandlePromise, multipaxos.ActionHandleReject,
		multipaxos.ActionQuorumTimeout, multipaxos.ActionPropose, multipaxos.ActionFlush, multipaxos.ActionHandleAccept,
		multipaxos.ActionHandleAccepted, multipaxos.ActionPersist, multipaxos.ActionHeartbeatTimeout, multipaxos.ActionHandleHeartbeat,
		multipaxos.ActionHandleHeartbeatResponse, multipaxos.ActionTransferLeadership, multipaxos.ActionHandleTakeOver, multipaxos.ActionRead,
		multipaxos.ActionForwardRead, multipaxos.ActionHandleReadRequest, multipaxos.ActionHandleReadResponse, multipaxos.ActionTakeSnapshot,
		multipaxos.ActionHandleSnapshotRequest, multipaxos.ActionHandleSnapshotResponse,
		multipaxos.ActionChangeMembers, multipaxos.ActionHandleDismiss, multipaxos.ActionStartTimeout, "Tick")
}

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, multipaxostest.Evidence())
}

func TestLivenessWithACrash(t *testing.T) {
	s, err := multipaxosmodel.System(multipaxosmodel.Config{Nodes: 1, MaxRound: 1, Crashes: 1, Liveness: true})
	require.NoError(t, err)
	found, err := exhaustive.Check(t.Context(), s, exhaustive.Options{})
	require.NoError(t, err, "the properties must handle a node that is down")
	require.NotNil(t, found.Violation, "no round is left for an election after the crash")
	require.Equal(t, logtest.SomebodyLeads, found.Violation.Property)
}
