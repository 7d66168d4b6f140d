//go:build extended

package rafttest_test

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/selftest/audittest"
	"github.com/tenet-go/tenet/raft/rafttest"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// TestWalk is short by default. The long version takes minutes:
//
//	go test -tags extended ./raft/rafttest -run 'TestWalk$' -walk.runs 2500 -walk.events 8000 -timeout 2h -v
var (
	walkRuns   = flag.Int("walk.runs", 20, "how many runs TestWalk simulates")
	walkNodes  = flag.Int("walk.nodes", 3, "how many nodes there are in TestWalk")
	walkEvents = flag.Int("walk.events", 1500, "how many events each run of TestWalk has before it is healed")
	walkEach   = flag.Int("walk.each", 10, "after how many events TestWalk checks the properties")
	walkSeed   = flag.Uint64("walk.seed", 1, "the seed of the first run of TestWalk")
)

func walkOptions() walk.Options {
	return walk.Options{
		Seed: *walkSeed, Runs: *walkRuns, Events: *walkEvents, CheckEvery: *walkEach,
		Timing: rafttest.Timing, AskEvery: rafttest.AskEvery, Time: 10 * time.Minute, Bound: 20 * time.Second,
	}
}

// requireNoViolation logs the last steps of a violation, and fails.
func requireNoViolation(t *testing.T, totals *walk.Totals) {
	t.Helper()
	t.Log(totals)
	if v := totals.Violation; v != nil {
		for _, step := range v.Run.Transitions[max(0, len(v.Run.Transitions)-20):] {
			t.Log(step)
		}
		t.Fatal(v)
	}
}

func TestWalk(t *testing.T) {
	o, reported := walkOptions(), time.Now()
	o.Progress = func(totals *walk.Totals) {
		if time.Since(reported) > 20*time.Second {
			reported = time.Now()
			t.Logf("%d of %d runs, %d events, %d faults", totals.Runs, *walkRuns, totals.Events, totals.Faults.Total())
		}
	}
	totals, operations, err := rafttest.Evidence().Simulate(t.Context(), []string{fmt.Sprint("--nodes=", *walkNodes)}, o)
	require.NoError(t, err)
	requireNoViolation(t, totals)
	t.Logf("%d operations, %d with a result; their histories are linearizable", operations.Asked, operations.Answered)
	require.NotContains(t, totals.Unreached(), "an operation is answered")
	require.NotContains(t, totals.Unreached(), logtest.RepeatedSeen)
	require.NotContains(t, totals.Unreached(), string(raftmodel.TooMuchSeen))
	require.Positive(t, totals.Faults.Total())
	require.Greater(t, operations.Answered, *walkRuns)
}

// TestWalkWithFeatures simulates each feature so that it is much used. It takes
// -walk.runs and -walk.seed, and makes half as many runs.
func TestWalkWithFeatures(t *testing.T) {
	sample.Deep(t)
	for _, c := range []struct {
		name    string
		with    func(w *rafttest.Workload, o *walk.Options)
		reaches raftmodel.Situation
	}{
		{"members", func(w *rafttest.Workload, _ *walk.Options) { w.Nodes, w.Spare = 7, 4 }, raftmodel.RelianceSeen},
		{"repair", func(w *rafttest.Workload, _ *walk.Options) { w.Nodes, w.Losing = 5, raftmodel.First(2) }, raftmodel.RepairedSeen},
		{"quiet", func(w *rafttest.Workload, o *walk.Options) {
			w.Nodes, w.Spare, w.Clients, w.Raft.Quiet, o.AskEvery = 4, 1, 2, true, 300*time.Millisecond
		}, raftmodel.QuietSeen},
		{"leases that outlast elections", func(w *rafttest.Workload, o *walk.Options) {
			w.Lease, w.Drift, w.Raft.CheckQuorum, o.AskEvery = 800*time.Millisecond, 2*logtest.ClockUnit, false, 10*time.Millisecond
			o.Faults = slices.DeleteFunc(walk.AllFaults(), func(f walk.Fault) bool { return f == walk.ClockDrift })
		}, raftmodel.OldLeaseSeen},
	} {
		t.Run(c.name, func(t *testing.T) {
			w, o := rafttest.DefaultWorkload(3), walkOptions()
			o.Runs = (o.Runs + 1) / 2
			c.with(&w, &o)
			first, err := w.System()
			require.NoError(t, err)
			require.True(t, slices.ContainsFunc(first.Properties, func(p explore.Property) bool { return p.Name == string(c.reaches) }))
			totals, err := walk.Many(t.Context(), func() *explore.System {
				s, _ := w.System() // checked above
				s.Properties = append(s.Properties, audittest.Passes)
				return s
			}, o)
			require.NoError(t, err)
			requireNoViolation(t, totals)
			require.NotContains(t, totals.Unreached(), string(c.reaches))
		})
	}
}
