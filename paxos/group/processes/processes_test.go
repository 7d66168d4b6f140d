package processes

import (
	"context"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/lists"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestMain(m *testing.M) {
	processtest.Main()
	goleak.VerifyTestMain(m)
}

// climb runs a program, and returns what came of it.
func climb(t *testing.T, w lists.Workload, seed uint64) evidence.Rung {
	t.Helper()
	w.Dir = t.TempDir()
	rung := w.Evidence(t.Context(), evidence.Options{Seed: seed})
	if rung.Outcome == evidence.NotRun {
		t.Skip(rung.Result)
	}
	t.Log(rung.Result)
	return rung
}

func TestRegistersAreLinearizable(t *testing.T) {
	sample.Deep(t)
	r := climb(t, workload(program, 3*time.Second), sample.Seed(t))
	require.Equal(t, evidence.Holds, r.Outcome, r.Result)
	require.Contains(t, r.Result, "are linearizable")
}

// asked is a node that does something else than it is asked for.
type asked struct {
	processtest.Node
	instead func(ctx context.Context, n processtest.Node, request string) (string, error)
}

func (a asked) Ask(ctx context.Context, request string) (string, error) {
	return a.instead(ctx, a.Node, request)
}

func plant(name string, instead func(ctx context.Context, n processtest.Node, request string) (string, error)) string {
	return processtest.Register(name, func(s *processtest.Settings) (processtest.Node, error) {
		n, err := start(s)
		return asked{n, instead}, err
	})
}

// Programs with a bug.
var (
	loses = plant("a register acknowledges what it does not append", func(ctx context.Context, n processtest.Node, request string) (string, error) {
		if strings.HasPrefix(request, lists.Append) {
			return "null", nil
		}
		return n.Ask(ctx, request)
	})
	cached = func() string {
		var first atomic.Pointer[string]
		return plant("a register answers with what it has read before", func(ctx context.Context, n processtest.Node, request string) (string, error) {
			if !strings.HasPrefix(request, lists.Read) {
				return n.Ask(ctx, request)
			}
			if seen := first.Load(); seen != nil {
				return *seen, nil
			}
			answer, err := n.Ask(ctx, request)
			if err == nil {
				first.Store(&answer)
			}
			return answer, err
		})
	}()
	refuses = plant("a register refuses to append", func(ctx context.Context, n processtest.Node, request string) (string, error) {
		if strings.HasPrefix(request, lists.Append) {
			return "", processtest.ErrNoEffect
		}
		return n.Ask(ctx, request)
	})
)

// TestPlantedBugsAreFound has hardly any faults.
func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	for _, c := range []struct {
		program   string
		patience  time.Duration
		violation string
	}{
		{loses, processtest.HealTime, "is not linearizable"},
		{cached, processtest.HealTime, "is not linearizable"},
		{refuses, time.Second, "all faults are over since 1s, and node 1 does not serve list 1"},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			w := workload(c.program, 100*time.Millisecond)
			w.Patience = c.patience
			r := climb(t, w, 1)
			require.Equal(t, evidence.Violated, r.Outcome)
			require.Contains(t, r.Result, c.violation)
			require.Contains(t, r.Details, "log of the faults")
		})
	}
}

var selfish = processtest.Register("a proposer answers with its own value", func(s *processtest.Settings) (processtest.Node, error) {
	n, err := startSynod(s)
	return asked{n, func(_ context.Context, _ processtest.Node, request string) (string, error) {
		return strings.Fields(request)[1], nil
	}}, err
})

// TestSynod has hardly any faults: tenet verify paxos has them.
func TestSynod(t *testing.T) {
	sample.Deep(t)
	for program, want := range map[string]string{synodProgram: "32 decisions of the Synod agree", selfish: ", and also "} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			r := synod(t.Context(), processtest.Options{Program: program, Seed: 1, Dir: t.TempDir()}, 100*time.Millisecond)
			if r.Outcome == evidence.NotRun {
				t.Skip(r.Result)
			}
			require.Contains(t, r.Result, want)
		})
	}
}

func TestInterruption(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	w := workload(program, time.Hour)
	w.Dir = t.TempDir()
	rung := w.Evidence(ctx, evidence.Options{Progress: func(string) { cancel() }})
	if rung.Outcome == evidence.NotRun {
		t.Skip(rung.Result)
	}
	require.Equal(t, evidence.Undecided, rung.Outcome)
	require.Equal(t, "interrupted", rung.Result)
	left, err := os.ReadDir(w.Dir)
	require.NoError(t, err)
	require.Empty(t, left)
}
