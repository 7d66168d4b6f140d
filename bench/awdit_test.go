package bench

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// awditVariable holds the path of the program AWDIT.
const awditVariable = "AWDIT"

// awdit returns the path of the program AWDIT. It skips the benchmark if there
// is none.
func awdit(b *testing.B) string {
	b.Helper()
	path, err := exec.LookPath(os.Getenv(awditVariable))
	if err != nil {
		b.Skipf("no AWDIT: set %s to the path of its program, of https://github.com/lassemoldrup/AWDIT",
			awditVariable)
	}
	return path
}

var stores = []store{
	{ops: 1_000_000, sessions: 20, keys: 1000, size: 7, lag: 50},
	{ops: 1_000_000, sessions: 20, keys: 10_000, size: 7, lag: 50},
	{ops: 1_000_000, sessions: 100, keys: 1000, size: 7, lag: 50},
	{ops: 1_000_000, sessions: 100, keys: 10_000, size: 10, lag: 500},
	{ops: 1_000_000, sessions: 50, keys: 10_000, size: 7, lag: 50, stale: true},
}

// BenchmarkAWDIT checks a million operations of transactions for the levels
// that AWDIT supports. Each level and file has its own process. As AWDIT does,
// Tenet decides only the level in question; engine=tenet-all decides all levels.
//
// AWDIT lets a session read a key's initial state after it has seen a write to
// that key, and Tenet does not. If AWDIT's optional dependency dbcop is
// unavailable, remove it from its Cargo.toml.
func BenchmarkAWDIT(b *testing.B) {
	for _, s := range stores {
		for _, level := range []string{"read-committed", "read-atomic", "causal"} {
			holds := !s.stale || level == "read-committed"
			b.Run("engine=tenet/level="+level+"/"+s.name(), func(b *testing.B) { s.benchmarkTenet(b, level, holds, "--only-level") })
			b.Run("engine=awdit/level="+level+"/"+s.name(), func(b *testing.B) { s.benchmarkAWDIT(b, level, holds) })
			b.Run("engine=tenet-all/level="+level+"/"+s.name(), func(b *testing.B) { s.benchmarkTenet(b, level, holds) })
		}
	}
}

func (s store) benchmarkTenet(b *testing.B, level string, holds bool, flags ...string) {
	b.Helper()
	program, path := tenet(b), s.file(b)
	var runs []usage
	certified := 0
	for b.Loop() {
		argv := slices.Concat([]string{program, "history", "check", "--json", "--page", "none", "--model", "transactions", "--consistency", level}, flags, []string{path})
		u := took(b, nil, argv...)
		var v verdict
		require.NoError(b, json.Unmarshal(u.Out, &v), "exit %d: %s", u.Exit, u.Out)
		require.Equal(b, map[bool]string{true: "valid", false: "invalid"}[holds], v.Verdict, "%s", v.Why)
		if v.Certified {
			certified++
		}
		runs = append(runs, u)
	}
	report(b, runs)
	b.ReportMetric(float64(certified)/float64(len(runs)), "certified")
}

func (s store) benchmarkAWDIT(b *testing.B, level string, holds bool) {
	b.Helper()
	program, path := awdit(b), s.file(b)
	var runs []usage
	for b.Loop() {
		u := took(b, nil, program, "check", "-i", level, "-s", "1024", path)
		require.Equal(b, holds, bytes.Contains(u.Out, []byte("\nConsistent.")), "exit %d: %.2000s", u.Exit, u.Out)
		runs = append(runs, u)
	}
	report(b, runs)
}
