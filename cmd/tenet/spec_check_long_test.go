//go:build extended

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/tlc"
)

// fakeTLC puts a program named java into the path that prints the given output
// of TLC.
func fakeTLC(t *testing.T, code int, says string) {
	t.Helper()
	folder := t.TempDir()
	jar := filepath.Join(folder, "tla2tools.jar")
	require.NoError(t, os.WriteFile(jar, nil, 0o600))
	script := fmt.Sprintf("#!/bin/sh\ncat <<'END'\n%s\nEND\nexit %d\n", says, code)
	require.NoError(t, os.WriteFile(filepath.Join(folder, "java"), []byte(script), 0o700))
	t.Setenv("JAVA_HOME", "")
	t.Setenv(tlc.JarVariable, jar)
	t.Setenv("PATH", folder+string(filepath.ListSeparator)+os.Getenv("PATH"))
}

func TestSpecCheckByTwoEngines(t *testing.T) {
	const completed = "Model checking completed. No error has been found.\n%d states generated, %d distinct states found, 0 states left on queue.\nThe depth of the complete state graph search is 4."
	for _, c := range []struct {
		config   string
		exit     int
		says     string
		code     int
		contains []string
	}{
		{"holds", 0, fmt.Sprintf(completed, 5, 4), 0, []string{"HOLDS: InRange", "go:  4 distinct states, 5 generated", "tlc: 4 distinct states, 5 generated", "the engines agree"}},
		{"holds", 0, fmt.Sprintf(completed, 5, 3), exitDisagree, []string{"THE ENGINES DISAGREE\n  distinct states: 4 and TLC's 3\n"}},
		{"holds", 0, fmt.Sprintf(completed, 6, 4), exitDisagree, []string{"generated states: 5 and TLC's 6\n"}},
		{"holds", 12, "Error: Invariant InRange is violated.", exitDisagree, []string{"verdict: holds (exit code 0) and TLC's violated (exit code 12)", "Error: Invariant InRange is violated."}},
		{"invariant", 12, "Error: Invariant Low is violated.", 12, []string{"VIOLATION: Low", "the engines agree"}},
		{"invariant", 0, fmt.Sprintf(completed, 5, 4), exitDisagree, []string{"verdict: violated (exit code 12) and TLC's holds (exit code 0)"}},
		{"holds", 255, "Error: TLC threw an unexpected exception.", exitDisagree, []string{"TLC's failed (exit code 255)"}},
		{"postcondition", 255, "Error: TLC found an error in the configuration file at line 3\nIt was expecting a keyword, but did not find it.", 255,
			[]string{"ONLY ONE ENGINE CAN CHECK IT, only go: TLC has no POSTCONDITION in configurations\n  go:  4 distinct states"}},
		{"holds", 150, "*** Abort messages: 1\n\nCannot find source file for module TLCExt imported in module E.", 255, []string{"only go: TLC has no module TLCExt\n"}},
		{"holds", 150, "*** Abort messages: 1\n\nCannot find source file for module Other imported in module E.", exitDisagree, []string{"TLC's failed (exit code 150)"}},
		{"holds", 150, `Lexical error at line 4, column 11.  Encountered: "\u2208" (8712), after : ""`, 255, []string{"only go: TLC has no operators in Unicode\n"}},
		{"temporal", 0, fmt.Sprintf(completed, 5, 4), 255, []string{"ONLY ONE ENGINE CAN CHECK IT, only TLC: the engine checks safety only by default, and not Returns"}},
		{"unnamed", 0, fmt.Sprintf(completed, 5, 4), 0, []string{"HOLDS: only deadlock and assumptions", "the engines agree"}},
	} {
		fakeTLC(t, c.exit, c.says)
		code, out, errs := tenet(t, "", "spec", "check", "-q", "--engine", "both", "--module", "Counter", "testdata/spec/"+c.config+".cfg")
		require.Equal(t, c.code, code, "%s%s", out, errs)
		for _, want := range c.contains {
			require.Contains(t, out, want)
		}
	}
	noTLC(t)
	code, _, errs := tenet(t, "", "spec", "check", "-q", "--engine", "both", "--module", "Counter", "testdata/spec/holds.cfg")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "TLC is not available: java not found in PATH; install Java 11 or later, or set JAVA_HOME")
}

// noTLC hides Java and TLC.
func noTLC(t *testing.T) {
	t.Helper()
	t.Setenv("PATH", t.TempDir())
	t.Setenv("JAVA_HOME", "")
}
