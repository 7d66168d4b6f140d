package main

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/systems"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestSimulateCluster(t *testing.T) {
	hash := func(args ...string) string {
		code, out, errs := tenet(t, "", append([]string{"simulate", "cluster", "--json"}, args...)...)
		require.Equal(t, exitHolds, code, errs)
		var report struct {
			TraceHash string `json:"trace_hash"`
		}
		require.NoError(t, json.Unmarshal([]byte(out), &report))
		require.Len(t, report.TraceHash, 16)
		return report.TraceHash
	}
	_, plan := (&sim.Search{Systems: systems.All()[:1], Settings: map[string]string{"nodes": "1"}}).Draw(2)
	name := filepath.Join(t.TempDir(), "plan.json")
	require.NoError(t, plan.Save(name))
	first := hash("--seed", "2", "--set", "nodes=1")
	require.Equal(t, first, hash("--replay", name, "--log"))
	require.NotEqual(t, first, hash("--seed", "3", "--set", "nodes=1"))
	require.Equal(t, first, hash("--seed", "2", "--set", "nodes=1", "--faults", "1", "--keep-going", t.TempDir()))

	for args, want := range map[string]string{
		"--runs 0":               "--runs 0: expected 1 or more",
		"--faults -1":            "--faults -1: expected 0 or more",
		"--runs 2 --log":         "exactly 1 with --log",
		"--system raft":          `--system: unknown system "raft", expected one of: replicated`,
		"--set nodes=9":          `--set: replicated: the setting nodes is "9"`,
		"--replay a --seed 2":    "none of the others can be",
		"--replay " + os.DevNull: "is not a saved plan",

		"--system counter --set scenario=restore --faults 9": "the scenario restore does not apply to counter",
	} {
		code, _, errs := tenet(t, "", append([]string{"simulate", "cluster"}, strings.Fields(args)...)...)
		require.Equal(t, exitUsage, code, args)
		require.Contains(t, errs, want)
	}
}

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
