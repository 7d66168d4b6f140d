// Package faultruntest runs the checks of package faultrun from go test, with
// and without injected bugs, for Tenet's own tests.
package faultruntest

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/internal/sample"
)

// Main is the TestMain of a package whose test binary also runs as a node.
func Main(m *testing.M) {
	processtest.Main()
	goleak.VerifyTestMain(m)
}

// Run runs a check in a temporary directory, unless c names one. It skips the
// test on an unsupported system.
func Run(ctx context.Context, t *testing.T, c faultrun.Config, o evidence.Options) evidence.Rung {
	t.Helper()
	if c.Dir == "" {
		c.Dir = t.TempDir()
	}
	r := c.Evidence(ctx, o)
	if r.Outcome == evidence.NotRun {
		t.Skip(r.Result)
	}
	t.Logf("seed %d: %s", o.Seed, r.Result)
	return r
}

// Holds requires that the check passes with faults for d. It runs only with
// TENET_FULL=1.
func Holds(t *testing.T, c faultrun.Config, d time.Duration) evidence.Rung {
	t.Helper()
	sample.Deep(t)
	t.Parallel()
	c.Time = d
	r := Run(t.Context(), t, c, evidence.Options{Seed: sample.Seed(t)})
	require.Equal(t, evidence.Holds, r.Outcome, r.Details)
	return r
}

// Bug is a program with an injected bug.
type Bug struct {
	// Program, Time and Timeout replace those of the check's configuration.
	Program       string
	Time, Timeout time.Duration
	// Violation is a regular expression for the result. Real processes are not
	// deterministic, so it must match each check that can be the first to see the bug.
	Violation string
}

// Finds requires that the check finds each bug. A bug replaces only the nodes: the
// workload and the clients outside the nodes are those of c.
func Finds(t *testing.T, c faultrun.Config, seed uint64, bugs ...Bug) {
	t.Helper()
	for _, bug := range bugs {
		c := c
		c.Program, c.Time, c.Timeout = bug.Program, bug.Time, bug.Timeout
		t.Run(bug.Program, func(t *testing.T) {
			t.Parallel()
			r := Run(t.Context(), t, c, evidence.Options{Seed: seed})
			require.Equal(t, evidence.Violated, r.Outcome, r.Result)
			require.Regexp(t, bug.Violation, r.Result)
			require.Contains(t, r.Details, "fault log")
		})
	}
}

// Interrupt requires that a canceled check is undecided and leaves no files.
func Interrupt(t *testing.T, c faultrun.Config) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	c.Time, c.Dir = time.Hour, t.TempDir()
	r := Run(ctx, t, c, evidence.Options{Progress: func(string) { cancel() }})
	require.Equal(t, evidence.Undecided, r.Outcome)
	require.Equal(t, "interrupted", r.Result)
	left, err := os.ReadDir(c.Dir)
	require.NoError(t, err)
	require.Empty(t, left)
}
