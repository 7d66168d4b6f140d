//go:build extended

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/mutants/matrix"
)

// failures are the messages of the seeds that fail. Each seed takes half a second.
type failures map[uint64]string

func (f failures) run(first uint64, runs int) (matrix.Result, error) {
	r := matrix.Result{Outcome: matrix.Passed}
	for i := range uint64(runs) {
		r.CPUSeconds += 0.5
		if why, fails := f[first+i]; fails {
			r.Outcome, r.Why = matrix.Caught, why
			break
		}
	}
	return r, nil
}

func TestWhatCountsAsFound(t *testing.T) {
	for _, c := range []struct {
		name             string
		buggy, unchanged failures
		outcome          matrix.Outcome
		seconds          float64
		why              string
	}{
		{"a violation", failures{7: "seed 7: lost"}, nil, matrix.Caught, 3.5, "odd, seed 7: lost"},
		{"no violation", nil, nil, matrix.Passed, 6, "even, odd, seeds 1 to 12"},
		{"too late", failures{11: "seed 11: lost"}, nil, matrix.Passed, 5.5, "over budget"},
		{"a timeout", failures{1: "timed out"}, nil, matrix.Passed, 0.5, "no verdict"},
		{"a step that hangs", failures{1: "seed 1: determinism: " + sched.ErrEscaped.Error()}, nil, matrix.Passed, 0.5, "no verdict"},
		{
			"a seed that fails anyway", failures{5: "seed 5: stale", 6: "seed 6: lost"}, failures{5: "seed 5: stale"},
			matrix.Caught, 3, "even, seed 6: lost; the unchanged code fails odd, seed 5 (stale)",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			result, err := search{first: 1, budget: 5 * time.Second}.find([]string{"even", "odd"}, c.buggy.run, c.unchanged.run)
			require.NoError(t, err)
			require.Equal(t, c.outcome, result.Outcome)
			require.InDelta(t, c.seconds, result.CPUSeconds, 0.01)
			require.Contains(t, result.Why, c.why)
		})
	}
}

func TestPatchesApplyToCopies(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("git is not installed")
	}
	const source, head = "1\n2\n3\n4\n", "a title\n\n--- a/f\n+++ b/f\n"
	dir := t.TempDir()
	for name, text := range map[string]string{
		"f":             source,
		"hunks.patch":   head + "@@ -1,2 +1,2 @@\n-1\n+one\n 2\n@@ -30,2 +30,2 @@\n 3\n-4\n+four\n",
		"stale.patch":   head + "@@ -1 +1 @@\n-5\n+five\n",
		"outside.patch": "--- a/../f\n+++ b/../f\n",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	bugs, err := readBugs(t.Context(), dir, dir, regexp.MustCompile("hunks"))
	require.NoError(t, err)
	patched := map[string][]byte{"f": []byte("one\n2\n3\nfour\n")}
	require.Equal(t, []matrix.Mutant{{Name: "hunks", Group: matrix.Scenario, Patched: "f", Files: patched}}, bugs)
	original, err := os.ReadFile(filepath.Join(dir, "f"))
	require.NoError(t, err)
	require.Equal(t, source, string(original))

	for only, want := range map[string]string{"stale": "stale.patch: git apply", "outside": "outside the module", "none": "no patch"} {
		_, err := readBugs(t.Context(), dir, dir, regexp.MustCompile(only))
		require.ErrorContains(t, err, want)
	}
}
