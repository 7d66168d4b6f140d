//go:build extended

package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/check"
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

// The exit codes must be those of TLC.
func TestSpecCheckExitCodesAreTLCs(t *testing.T) {
	needTLC(t)
	startTLCFaster(t)
	for _, c := range counters {
		want := c.code
		switch {
		case c.tlc > 0:
			want = c.tlc
		case c.tlc < 0:
			want = 0
		}
		code, out, errs := tenet(t, "", "spec", "check", "-q", "--engine", "tlc", "--memory", "256MiB", "--workers", "1", "--module", "Counter", "testdata/spec/"+c.config+".cfg")
		require.Equal(t, want, code, "%s: %s%s", c.config, out, errs)
	}
}

func TestSpecCheckFlags(t *testing.T) {
	const counter = " --module Counter testdata/spec/"
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"testdata/spec/none.cfg", 255, "open testdata/spec/none.cfg: no such file"},
		{"testdata/spec/holds.cfg", 150, "if the root module has another name, pass it with --module NAME"},
		{counter + "temporal.cfg", 255, "check it too with --temporal, or leave it out with --leave-out-temporal"},
		{"testdata/spec/Counter.txt", exitUsage, "expected an existing module (.tla) or a configuration (.cfg)"},
		{"nowhere/Counter.tla", exitUsage, "nowhere/Counter.tla: no such file"},
		{"--module Lost testdata/spec/holds.cfg", 150, "put Lost.tla beside the root module, or pass its directory with --library"},
		{"--engine java" + counter + "holds.cfg", exitUsage, `--engine "java": expected go, tlc or both`},
		{"--workers -1" + counter + "holds.cfg", exitUsage, "--workers -1: expected 0 to"},
		{"--memory lots" + counter + "holds.cfg", exitUsage, `--memory "lots": expected a size`},
		{"--dump g.txt" + counter + "holds.cfg", exitUsage, "expected FILE.dot for the state graph"},
		{"--workers 65" + counter + "holds.cfg", exitUsage, "--workers 65: expected 0 to 64"},
		{"--seed 1" + counter + "holds.cfg", exitUsage, "--seed needs --simulate"},
		{"--coverage --engine tlc" + counter + "holds.cfg", exitUsage, "--coverage needs --engine go or both"},
		{"--leave-out-temporal --engine tlc" + counter + "temporal.cfg", exitUsage, "does not work with --engine tlc"},
		{"--leave-out-temporal --engine both" + counter + "temporal.cfg", exitUsage, "does not work with --engine both"},
		{counter + "unnamed.cfg", 0, "HOLDS: only deadlock and assumptions\n"},
		{"--no-deadlock" + counter + "unnamed.cfg", 0, "HOLDS: only assumptions\n"},
		{"--depth 3" + counter + "holds.cfg", exitUsage, "--depth needs --simulate"},
		{"--simulate -3" + counter + "holds.cfg", exitUsage, "expected 0 or more"},
		{"--simulate 3 --engine both" + counter + "holds.cfg", exitUsage, "--simulate does not work with --engine both"},
		{"--no-deadlock" + counter + "deadlock.cfg", 0, "HOLDS: InRange"},
		{"--leave-out-temporal" + counter + "temporal.cfg", 0, "HOLDS: InRange\n"},
		{"--leave-out-temporal" + counter + "temporal.cfg", 0, "warning: The property Returns (testdata/spec/Counter.tla:25:14) was left out"},
		{"--coverage" + counter + "holds.cfg", 0, "<Init>: 1\n<Up line 9, col 7 to line 9, col 29 of module Counter>: 3:3\n<Reset "},
		{"--simulate 10 --depth 5 --seed 3" + counter + "holds.cfg", 0, "NOTHING FOUND in 10 random walks from seed 3, the longest of 5 states: InRange"},
		{"--simulate 10 --depth 5" + counter + "invariant.cfg", 12, "VIOLATION: Low"},
	} {
		code, out, errs := tenet(t, "", append([]string{"spec", "check"}, strings.Fields(c.args)...)...)
		require.Equal(t, c.code, code, "%s: %s%s", c.args, out, errs)
		require.Contains(t, out+errs, c.want, c.args)
	}
}

func TestSpecCheckIsInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for args, want := range map[string]string{
		"":                "UNDECIDED\nThe search ended early: interrupted",
		"--engine both":   "0 distinct states found",
		"--simulate 1000": "UNDECIDED\nThe walks ended early: interrupted.",
	} {
		var out, errs bytes.Buffer
		command := newSpecCheck()
		command.SetArgs(append(strings.Fields(args), "--module", "Counter", "testdata/spec/holds.cfg"))
		command.SetOut(&out)
		command.SetErr(&errs)
		var code exitCode
		require.ErrorAs(t, command.ExecuteContext(ctx), &code)
		require.Equal(t, check.Undecided.ExitCode(), int(code))
		require.Contains(t, out.String(), want)
	}
}

// Without a terminal, a line of progress has the format of TLC.
func TestSpecCheckProgress(t *testing.T) {
	var errs bytes.Buffer
	command := newSpecCheck()
	command.SetErr(&errs)
	show, _ := (&specCheckFlags{}).progress(command, &statusLine{})
	show(check.Progress{Depth: 7, Generated: 12345, Distinct: 678, Queue: 9})
	require.Regexp(t, `^Progress\(7\) at \d{4}-\d\d-\d\d \d\d:\d\d:\d\d: 12,345 states generated \(0 s/min\), 678 distinct states found \(0 ds/min\), 9 states left on queue\.\n$`, errs.String())
	show, _ = (&specCheckFlags{quiet: true}).progress(command, &statusLine{})
	require.Nil(t, show)
}
