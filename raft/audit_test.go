package raft_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/internal/selftest/audittest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

func TestAuditDetectsDivergedHistories(t *testing.T) {
	p, err := raft.New(raft.Config{Voters: raftmodel.First(3), PreVote: true, CheckQuorum: true})
	require.NoError(t, err)
	require.NoError(t, audittest.Log{
		Protocol: p,
		Leader:   raft.LeaderTimer, Quorum: raft.QuorumTimer,
		Election: raft.ElectionTimer, Heartbeat: raft.HeartbeatTimer,
		Propose: func(data string) machine.Op { return raft.Propose{Data: data} },
		Leads:   func(m machine.Machine) bool { return m.(*raft.Node).Role() == raft.Leader },
	}.Detects())
}
