//go:build extended

package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/systems"
)

func TestVerifyPrintsTheContract(t *testing.T) {
	code, out, errs := tenet(t, "", "verify", "cluster", "--only", "detector")
	require.Equal(t, exitHolds, code, out+errs)
	require.Regexp(t, `service +consistent +one cluster .* operable\ndetector( +(ok|fails|n/a)){10}\n`, out)
	require.Contains(t, out, "does not apply: overload (detector): ")
}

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
