//go:build extended

package multipaxostest_test

import (
	"testing"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/multipaxosfuzz"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/randomtest"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/rsm/replog"
)

func TestRandomStepsReachEverything(t *testing.T) {
	randomtest.Reach(t, multipaxosfuzz.Target, randomtest.Goals{
		Actions: []string{"../action.go"},
		Refusals: []error{
			multipaxos.ErrNotLeader, multipaxos.ErrTransferring, multipaxos.ErrNoTarget, multipaxos.ErrNoLeader, multipaxos.ErrTooMuch, multipaxos.ErrSnapshot,
			replog.ErrChanging, replog.ErrMembers,
		},
		Features: map[string]func(*explore.Step) bool{
			"a leader without a quorum steps down": func(s *explore.Step) bool {
				return s.Action == multipaxos.ActionQuorumTimeout && multipaxosmodel.NodeOf(s.After).Role() != multipaxos.Leader
			},
			"a lease serves a read": func(s *explore.Step) bool {
				return s.Action == multipaxos.ActionRead && len(s.Replies) > 0 && s.After.Clock.Unit > 0
			},
		},
		Lasting: true,
		Gaps: []string{
			"goal: a leader has votes after the roster at which it stops",
		},
	})
}
