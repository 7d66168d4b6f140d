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
		mutants[0].Hint = hint
		o := Options{First: true, Limit: time.Minute}
		report, err := Run(t.Context(), root, rungs, mutants, o)
		require.NoError(t, err)
		require.Equal(t, hint == right, report.Baseline == nil, hint)
		catch := report.Rows[0].Results[1]
		require.Equal(t, Caught, catch.Outcome, hint)
		require.Equal(t, right.Package, catch.Package)
		require.Equal(t, right.Test, catch.Test)
	}
}

func TestAHintedTestThatAlwaysFailsCatchesNothing(t *testing.T) {
	root := module(t)
	const failing = "package calc\n\nimport \"testing\"\n\nfunc TestBroken(t *testing.T) { t.Fail() }\n"
	require.NoError(t, os.WriteFile(filepath.Join(root, "calc", "b_test.go"), []byte(failing), 0o600))
	mutants, err := Patched(root, Scenario, patches[:1])
	require.NoError(t, err)

	mutants[0].Hint = Hint{Package: "calc", Test: "TestBroken"}
	o := Options{First: true}
	_, err = Run(t.Context(), root, []Rung{rung("broken", "TestBroken")}, mutants, o)
	require.ErrorContains(t, err, "fails on the unmodified source")
}

func TestAPatchNamesItsHint(t *testing.T) {
	const change = "\n\n--- a/a.go\n+++ b/a.go\n@@ -1 +1 @@\n-a\n+b\n"
	for header, want := range map[string]Hint{
		"Mistake: none":             {},
		"Caught-By: calc TestOne":   {Package: "calc", Test: "TestOne"},
		"Caught-By: calc TestOne 7": {Package: "calc", Test: "TestOne", Seed: 7},
	} {
		p, err := parsePatch("a bug\n\n" + header + change)
		require.NoError(t, err, header)
		require.Equal(t, want, p.Hint, header)
	}

	for _, value := range []string{"TestOne", "calc TestOne -1", "calc TestOne 7 8"} {
		_, err := parsePatch("a bug\n\nCaught-By: " + value + change)
		require.ErrorContains(t, err, "line 3: ", value)
		require.ErrorContains(t, err, "expected a directory, a test and an optional seed", value)
	}
}
