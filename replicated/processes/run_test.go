//go:build extended

package processes

import (
	"context"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestMain(m *testing.M) {
	Main()
	goleak.VerifyTestMain(m)
}

// budget is how long there are faults: TENET_PROCESSES_TIME, such as 1h, or a
// few seconds.
func budget(t *testing.T) time.Duration {
	t.Helper()
	text := os.Getenv("TENET_PROCESSES_TIME")
	if text == "" {
		return 4 * time.Second
	}
	d, err := time.ParseDuration(text)
	require.NoError(t, err)
	return d
}

func needSignals(t *testing.T) {
	t.Helper()
	if runtime.GOOS != "linux" && runtime.GOOS != "darwin" {
		t.Skip(ErrUnsupported)
	}
}

func TestProcessesUnderFaults(t *testing.T) {
	sample.Deep(t)
	needSignals(t)
	for _, log := range []Log{Raft, MultiPaxos} {
		t.Run(string(log), func(t *testing.T) {
			seed := sample.Seed(t)
			t.Logf("seed %d", seed)
			r, err := Run(t.Context(), Options{Log: log, Seed: seed, Time: budget(t)})
			require.NoError(t, err)
			t.Logf("%+v", *r)
			require.Empty(t, r.Violation, "see %s", r.Evidence)
			require.Empty(t, r.Undecided)
			require.Positive(t, r.Operations-r.Unknown)
		})
	}
}

// TestRollingReplacement replaces every node of a cluster of real processes
// under load, on Raft and on Multi-Paxos. Clients must see no errors, and their
// history must be linearizable. It needs TENET_FULL=1.
func TestRollingReplacement(t *testing.T) {
	sample.Deep(t)
	needSignals(t)
	for _, log := range []Log{Raft, MultiPaxos} {
		t.Run(string(log), func(t *testing.T) {
			t.Parallel()
			r, err := Replace(t.Context(), Options{Log: log})
			require.NoError(t, err)
			require.Empty(t, r.Violation, "see %s", r.Evidence)
			require.Empty(t, r.Undecided)
			require.Zero(t, r.Unknown)
			require.Greater(t, r.Operations, 9*operationsBetween)
			t.Logf("nodes 1, 2, 3 were replaced by 4, 5, 6: %d operations, no error, linearizable", r.Operations)
		})
	}
}

func TestInterruption(t *testing.T) {
	sample.Deep(t)
	needSignals(t)
	dir := t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	o := Options{Time: time.Hour, Dir: dir, Progress: func(_ time.Duration, operations int64) {
		if operations > 0 {
			cancel()
		}
	}}
	r, err := Run(ctx, o)
	require.ErrorIs(t, err, context.Canceled)
	require.Empty(t, r.Violation)
	require.Positive(t, r.Operations)
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestNodeThatEndsByItselfIsReported(t *testing.T) {
	needSignals(t)
	dir := t.TempDir()
	o := Options{Time: time.Hour, Dir: dir}
	o.sabotage = func(c *processtest.Cluster) {
		p, err := os.FindProcess(c.Members[1].PID())
		require.NoError(t, err)
		require.NoError(t, p.Kill())
	}
	r, err := Run(t.Context(), o)
	require.NoError(t, err)
	require.Contains(t, r.Violation, "node 2 exited unexpectedly: killed by a signal, see node-2.log")
	for _, name := range []string{"faults.log", "history.edn", "node-2.log", "node-2/IDENTITY"} {
		require.FileExists(t, r.Evidence+"/"+name)
	}
}
