package processes

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) {
	processtest.Main()
	goleak.VerifyTestMain(m)
}

// climb runs a program, and returns what came of it.
func climb(t *testing.T, r run, seed uint64) evidence.Rung {
	t.Helper()
	r.say = t.Logf
	rung := r.evidence(t.Context(), processtest.Options{Seed: seed, Dir: t.TempDir()})
	if rung.Outcome == evidence.NotRun {
		t.Skip(rung.Result)
	}
	t.Log(rung.Result)
	return rung
}

func TestEveryIncrementCountsOnce(t *testing.T) {
	sample.Deep(t)
	r := climb(t, run{program: program, time: 3 * time.Second, patience: processtest.HealTime}, sample.Seed(t))
	require.Equal(t, evidence.Holds, r.Outcome, r.Result)
	require.Contains(t, r.Result, "same value")
}

// changed is a node that does something else than it is asked for.
type changed struct {
	processtest.Node
	change func(request string) (instead string)
}

func (c *changed) Ask(ctx context.Context, request string) (string, error) {
	return c.Node.Ask(ctx, c.change(request))
}

func plant(name string, change func(id machine.NodeID, request string) string) string {
	return processtest.Register(name, func(s *processtest.Settings) (processtest.Node, error) {
		n, err := start(s)
		return &changed{n, func(request string) string { return change(s.ID, request) }}, err
	})
}

// Programs with a bug.
var (
	forgetsAll = plant("all nodes acknowledge what they do not count", func(machine.NodeID, string) string { return value })
	forgets    = plant("node 3 acknowledges what it does not count", func(id machine.NodeID, request string) string {
		if id == 3 {
			return value
		}
		return request
	})
	exaggerates = plant("node 3 counts too much", func(id machine.NodeID, request string) string {
		if id == 3 && request != value {
			return "1000000000"
		}
		return request
	})
	hearsNobody = processtest.Register("nodes that hear nobody", func(s *processtest.Settings) (processtest.Node, error) {
		for id := range s.Peers {
			s.Peers[id] = s.Peers[s.ID]
		}
		return start(s)
	})
)

// TestPlantedBugsAreFound has hardly any faults, so that no outcome is unknown.
func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	const moment = time.Millisecond
	// With this seed, the client of node 3 first looks at the value after 46
	// increments. On a slow machine a moment may be long enough for some, and what
	// the client sees must not end the run before the nodes are compared.
	const seed = 516
	for _, c := range []struct {
		program        string
		time, patience time.Duration
		violation      string
	}{
		{forgetsAll, time.Hour, processtest.HealTime, "has the value 0, although it has acknowledged"},
		{forgets, moment, time.Second, "all faults are over since 1s"},
		{exaggerates, moment, processtest.HealTime, "more than the"},
		{hearsNobody, moment, time.Second, "all faults are over since 1s"},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			r := climb(t, run{program: c.program, time: c.time, patience: c.patience}, seed)
			require.Equal(t, evidence.Violated, r.Outcome)
			require.Contains(t, r.Result, c.violation)
			require.Contains(t, r.Details, "log of the faults")
		})
	}
}

func TestInterruption(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	r := &run{program: program, time: time.Hour, patience: processtest.HealTime, say: func(string, ...any) { cancel() }}
	dir := t.TempDir()
	rung := r.evidence(ctx, processtest.Options{Dir: dir})
	if rung.Outcome == evidence.NotRun {
		t.Skip(rung.Result)
	}
	require.Equal(t, evidence.Undecided, rung.Outcome)
	require.Equal(t, "interrupted", rung.Result)
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
}
