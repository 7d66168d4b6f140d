//go:build extended

package matrix

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAHintSavesTheBaselineOnlyIfItIsRight(t *testing.T) {
	root := module(t)
	mutants, err := Patched(root, Scenario, patches[:1])
	require.NoError(t, err)
	rungs := []Rung{rung("add", "TestAdd"), rung("one", "TestOne")}
	right := Hint{Package: "calc", Test: "TestOne"}

	for _, hint := range []Hint{right, {Package: "calc", Test: "TestAdd"}, {Package: "gone", Test: "TestGone"}} {
		o := Options{First: true, Limit: time.Minute, Hints: map[string]Hint{mutants[0].Name: hint}}
		report, err := Run(t.Context(), root, rungs, mutants, o)
		require.NoError(t, err)
		require.Equal(t, hint == right, report.Baseline == nil, hint)
		found, caught := report.Rows[0].Hint()
		require.True(t, caught, hint)
		require.Equal(t, right, found)
	}
}

func TestAHintedTestThatAlwaysFailsCatchesNothing(t *testing.T) {
	root := module(t)
	const failing = "package calc\n\nimport \"testing\"\n\nfunc TestBroken(t *testing.T) { t.Fail() }\n"
	require.NoError(t, os.WriteFile(filepath.Join(root, "calc", "b_test.go"), []byte(failing), 0o600))
	mutants, err := Patched(root, Scenario, patches[:1])
	require.NoError(t, err)

	o := Options{First: true, Hints: map[string]Hint{mutants[0].Name: {Package: "calc", Test: "TestBroken"}}}
	_, err = Run(t.Context(), root, []Rung{rung("broken", "TestBroken")}, mutants, o)
	require.ErrorContains(t, err, "fails on the unmodified source")
}
