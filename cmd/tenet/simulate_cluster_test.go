package main

import (
	"math"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestSimulateClusterWarnsOfMistakes(t *testing.T) {
	code, _, errs := tenet(t, "", "simulate", "cluster", "--seed", "2", "--set", "nodes=3", "--set", "nodes=1", "--keep", filepath.Join(t.TempDir(), "missing", "plan.json"))
	require.Equal(t, exitHolds, code, errs)
	require.Contains(t, errs, "warning: --set nodes=1 replaces an earlier value")
	require.Contains(t, errs, "a violation is saved to a temporary file")
}

func TestSimulateClusterReportsAMissedTarget(t *testing.T) {
	sample.Deep(t)
	for args, want := range map[string]string{
		"--faults 1000000 --timeout 30ms": `UNDECIDED: --timeout 30ms expired after [\d,]+ of 1,000,000 faults`,
		"--runs 1000000 --timeout 30ms":   `UNDECIDED: --timeout 30ms expired after \d+ of 1,000,000 runs`,
	} {
		code, out, errs := tenet(t, "", strings.Fields("simulate cluster --set nodes=1 --workers 1 "+args)...)
		require.Equal(t, exitUndecided, code, errs)
		require.Regexp(t, want, out)
	}
	timed := &clusterFlags{search: sim.Search{Runs: math.MaxInt, Timeout: time.Second}}
	require.Empty(t, timed.shortfall(t.Context(), &sim.Totals{Runs: 1}), "the time is the only target")
	require.Contains(t, timed.shortfall(t.Context(), &sim.Totals{}), "before the first run")
}
