//go:build extended

package rafttest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/raftfuzz"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/randomtest"
	"github.com/tenet-go/tenet/raft"
)

func TestRandomStepsReachEverything(t *testing.T) {
	randomtest.Reach(t, raftfuzz.Target, randomtest.Goals{
		Actions: []string{"../action.go"},
		Refusals: []error{
			raft.ErrNotLeader, raft.ErrTransferring, raft.ErrNoTarget, raft.ErrNoLeader, raft.ErrTooMuch, raft.ErrSnapshot, raft.ErrChanging, raft.ErrMembers,
		},
		Features: map[string]func(*explore.Step) bool{
			"a quiet follower is woken": func(s *explore.Step) bool {
				return s.Action == raft.ActionHandleCall && raftmodel.NodeOf(s.Before).Role() == raft.Follower
			},
			"a leader without a quorum steps down": func(s *explore.Step) bool {
				return s.Action == raft.ActionQuorumTimeout && raftmodel.NodeOf(s.After).Role() != raft.Leader
			},
			"a lease serves a read": func(s *explore.Step) bool {
				return s.Action == raft.ActionRead && len(s.Replies) > 0 && s.After.Clock.Unit > 0
			},
			"a witness is sent a snapshot": func(s *explore.Step) bool {
				_, bare := s.Event.Envelope.Message.(raft.BareSnapshot)
				return bare
			},
		},
		Lasting: true,
		Gaps: []string{
			"goal: entries are overwritten while the write of others in their place is in flight",
		},
	})
}
