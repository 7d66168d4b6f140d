package multipaxos_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/audittest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
)

func TestAuditDetectsDivergedHistories(t *testing.T) {
	require.NoError(t, audittest.Log{
		Protocol: must(multipaxos.New(small(3, 2))),
		Leader:   multipaxos.LeaderTimer, Quorum: multipaxos.QuorumTimer,
		Election: multipaxos.ElectionTimer, Heartbeat: multipaxos.HeartbeatTimer,
		Propose: func(data string) machine.Op { return multipaxos.Propose{Data: data} },
		Leads:   func(m machine.Machine) bool { return m.(*multipaxos.Node).Role() == multipaxos.Leader },
	}.Detects())
}
