package raft_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

func TestAReadNeedsHeartbeatsOnlyToAPromptQuorum(t *testing.T) {
	s := led(t, stageOptions{nodes: 3})
	spare := func(h raft.Heartbeat) []bool {
		p := s.node(1).Pacer()
		return []bool{p.Sending(2, h), p.Sending(3, h)}
	}
	require.Equal(t, []bool{false, false}, spare(raft.Heartbeat{Round: 1}), "no read waits")

	s.must(t, ask(1, 1, raft.Read{}))
	require.Equal(t, []bool{false, true}, spare(raft.Heartbeat{Round: 1}), "the lower ID is preferred")
	require.False(t, s.node(1).Pacer().Sending(3, raft.AppendRequest{}))

	s.part(2)
	s.settle(t)
	s.must(t, ask(1, 2, raft.Read{}))
	require.Equal(t, []bool{true, false}, spare(raft.Heartbeat{Round: 2}), "node 2 has missed a round")
}

func TestOnlyTheFirstRepetitionOfACommittedAcknowledgmentIsRedundant(t *testing.T) {
	p := led(t, stageOptions{nodes: 3}).node(2).Pacer().(machine.Dropper)
	thrice := func(r raft.AppendResponse) []bool {
		return []bool{p.Redundant(1, r), p.Redundant(1, r), p.Redundant(1, r)}
	}
	require.Equal(t, []bool{false, true, false}, thrice(raft.AppendResponse{Term: 1, Index: 1}))
	require.NotContains(t, thrice(raft.AppendResponse{Term: 1, Index: 2}), true, "not committed")
	require.NotContains(t, thrice(raft.AppendResponse{Term: 1, Index: 1, Rejected: true}), true)
}
