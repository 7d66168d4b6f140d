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

func TestSimulateRefusesMistakesBeforeItRuns(t *testing.T) {
	dir := t.TempDir()
	for want, args := range map[string][]string{
		"nodes is set twice":              {"cluster", "--set", "nodes=3", "--set", "nodes=1"},
		"a file in an existing directory": {"cluster", "--keep", filepath.Join(dir, "missing", "plan.json")},
		"is a directory: expected a file": {"paxos", "--keep", dir},
	} {
		code, out, errs := tenet(t, "", append([]string{"simulate"}, args...)...)
		require.Equal(t, exitUsage, code, errs)
		require.Contains(t, errs, want)
		require.Empty(t, out)
	}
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
