//go:build extended

package oldapi

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/linearizability/certificate"
	"github.com/tenet-go/tenet/linearizability/model"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/raft/rafttest"
)

var (
	_ = certificate.Op{Action: model.Action{}, Call: 1, Return: 2, Optional: true}

	_ func(context.Context, model.Model, []certificate.Op, int) (bool, bool, []int) = certificate.BruteForce
	_ func(*rafttest.Crowd) rafttest.Counts                                         = (*rafttest.Crowd).Counts
)

// violation returns what a property reports for the initial state of s with
// another ghost.
func violation(t *testing.T, s *explore.System, property string, g explore.Ghost) error {
	t.Helper()
	w, _ := s.Initial()
	w.Ghost = g
	for _, p := range s.Properties {
		if p.Name == property {
			return p.Holds(w)
		}
	}
	require.FailNow(t, "no such property", property)
	return nil
}

func TestCrowdLiteral(t *testing.T) {
	s, err := rafttest.DefaultWorkload(3).System()
	require.NoError(t, err)
	g := &rafttest.Crowd{Twice: "twice", Untrue: "untrue"}
	require.EqualError(t, violation(t, s, rafttest.SessionOnce, g), "twice")
	require.EqualError(t, violation(t, s, rafttest.OutcomesAreTrue, g), "untrue")
	require.NoError(t, violation(t, s, rafttest.SessionOnce, &rafttest.Crowd{}))
	require.Empty(t, g.Offers())
	require.NotEmpty(t, g.AppendTo(nil))

	counts := rafttest.Counts{Answered: 1, Repeated: 2, Remembered: 3, Attempts: 4, Sessions: 5, Expired: 6}
	require.Equal(t, counts.String(), g.Counts().Add(counts).Less(rafttest.Counts{}).String())
}

func TestGhostLiteral(t *testing.T) {
	s, err := rafttest.System(rafttest.Config{Nodes: 1, MaxTerm: 1, Commands: 1, Reads: 1})
	require.NoError(t, err)
	g := &rafttest.Ghost{
		Clients: [][]rafttest.Telling{{rafttest.ToldApplied | rafttest.ToldNotApplied, rafttest.ToldUnknown}},
		Reads:   []rafttest.Read{{Asked: true, From: raft.Index(2), Answers: []raft.Index{1}, Failed: false}},
	}
	require.ErrorContains(t, violation(t, s, rafttest.AnswersAreTrue, g), "attempt 1 of command 1")
	require.ErrorContains(t, violation(t, s, rafttest.ReadSafety, g), "read 1")
	require.NotEqual(t, (&rafttest.Ghost{}).AppendTo(nil), g.AppendTo(nil))
}

func TestFieldsFollowSteps(t *testing.T) {
	s, err := rafttest.System(rafttest.Config{Nodes: 1, MaxTerm: 1, Commands: 1, Reads: 1})
	require.NoError(t, err)
	w, _ := s.Initial()
	for range 50 {
		if next := s.Transitions(w); len(next) > 0 {
			w = next[0].World
		}
	}
	g := w.Ghost.(*rafttest.Ghost)
	require.Equal(t, [][]rafttest.Telling{{rafttest.ToldApplied}}, g.Clients)
	require.Len(t, g.Reads, 1)
}
