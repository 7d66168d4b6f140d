//go:build unix

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// raceSection runs the section race with a go command that prints $FIRST in its
// first run, and $SECOND after that. Like go test, it fails if a package has failed.
const raceSection = `
set -euo pipefail
. "$SCRIPT"
work=.
heading() { :; }
fail() { exit 1; }
go() {
  local output=$FIRST
  [ ! -f ran ] || output=$SECOND
  touch ran
  printf 'go test\n%s' "$output"
  [[ $output != *FAIL* ]]
}
run_race a b
`

func TestOnlyACrashOfTheRaceDetectorIsRepeated(t *testing.T) {
	if !inPath("bash") {
		t.Skip(".ci/run needs bash: install it")
	}
	script, err := filepath.Abs(filepath.Join(root, ".ci", "sections", "race.sh"))
	require.NoError(t, err)

	const (
		ok    = "ok  \ta\t1s\n"
		crash = "ThreadSanitizer: CHECK failed: tsan_rtl.cpp\nFAIL\ta\t1s\n"
	)
	for _, c := range []struct {
		name, first, second string
		runs                int
		passes              bool
	}{
		{name: "no failure", first: ok, runs: 1, passes: true},
		{name: "one crash", first: crash, second: ok, runs: 2, passes: true},
		{name: "a crash in both runs", first: crash, second: crash, runs: 2},
		{name: "a failed test before the crash", first: "--- FAIL: TestA\n" + crash, second: ok, runs: 1},
		{name: "a race before the crash", first: "WARNING: DATA RACE\n" + crash, second: ok, runs: 1},
		{name: "a panic in another package", first: crash + "panic: x\nFAIL\tb\t1s\n", second: ok, runs: 1},
		{name: "a package that does not compile", first: "FAIL\tb [build failed]\n", second: ok, runs: 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			bash := exec.CommandContext(t.Context(), "bash", "-c", raceSection)
			bash.Dir = t.TempDir()
			bash.Env = append(os.Environ(), "SCRIPT="+script, "FIRST="+c.first, "SECOND="+c.second)
			output, err := bash.Output()
			require.Equal(t, c.passes, err == nil, "%v\n%s", err, output)
			require.Equal(t, c.runs, strings.Count(string(output), "go test\n"))
		})
	}
}
