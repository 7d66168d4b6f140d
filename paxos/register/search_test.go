package register_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// TestEveryWorld visits all worlds within bounds.
func TestEveryWorld(t *testing.T) {
	sample.Deep(t)
	for name, c := range map[string]paxosmodel.RegisterConfig{
		"one node, crashes":              {Nodes: 1, Phase1: 1, Phase2: 1, Changes: 2, Reads: 1, Rounds: 5, Crashes: 1},
		"one vote is enough":             {Nodes: 2, Phase1: 2, Phase2: 1, Changes: 1, Rounds: 2},
		"one vote is enough, with reads": {Nodes: 2, Phase1: 2, Phase2: 1, Changes: 1, Reads: 1, Rounds: 2},
		"both must vote":                 {Nodes: 2, Phase1: 1, Phase2: 2, Changes: 1, Rounds: 2},
		"two nodes, deleted":             {Nodes: 2, Phase1: 1, Phase2: 2, Changes: 1, Deleters: 1, Rounds: 2},
		"deleted, with a crash":          {Nodes: 2, Phase1: 2, Phase2: 1, Changes: 1, Deleters: 1, Rounds: 2, Crashes: 1},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := exhaustive.Check(t.Context(), must(paxosmodel.Register(c)), exhaustive.Options{})
			require.NoError(t, err)
			require.Nil(t, r.Violation, "%v", r.Violation)
			require.True(t, r.Complete)
			require.Empty(t, r.Unreached)
			t.Logf("%d worlds, %d transitions", r.Distinct, r.Generated)
		})
	}
}

// TestUnderFaults simulates clusters. After the faults all clients are answered.
func TestUnderFaults(t *testing.T) {
	for name, c := range map[string]paxosmodel.RegisterConfig{
		"three nodes":          {Nodes: 3, Phase1: 2, Phase2: 2, Changes: 5, Reads: 5},
		"three nodes, deleted": {Nodes: 3, Phase1: 2, Phase2: 2, Changes: 5, Reads: 5, Deleters: 2},
		"five nodes":           {Nodes: 5, Phase1: 4, Phase2: 2, Changes: 5, Reads: 5},
	} {
		t.Run(name, func(t *testing.T) {
			p, err := register.New(must(quorum.Majority(1)), 0)
			require.NoError(t, err)
			totals, err := walk.Many(t.Context(), func() *explore.System { return must(paxosmodel.Register(c)) }, walk.Options{
				Seed: 1, Runs: sample.Of(60), Events: 800, Timing: p.Timeout, Time: 10 * time.Minute, Bound: 10 * time.Minute,
			})
			require.NoError(t, err)
			require.Nil(t, totals.Violation, "%v", totals.Violation)
			require.Empty(t, totals.Unreached())
			t.Log(totals)
		})
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
