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

// sectionWithTwoParts runs a section through .ci/record.sh. The input of each part
// is a file with its name, and $ACTION is what the section does.
const sectionWithTwoParts = `
set -euo pipefail
. "$SCRIPT"
work=. cache=cache module=example.com/m use_record=${USE_RECORD:-true}
hash_parts() { echo "demo/a $(cat a)"; echo "demo/b/c $(cat b)"; }
inputs_of() { echo a; echo b; }
run_demo() { echo "$*"; eval "${ACTION:-}"; }
eval "${BEFORE:-}"
touch started
open_record
unless_passed demo
`

func TestOnlyARecordedPassSkipsAPart(t *testing.T) {
	if !inPath("bash") || !inPath("git") {
		t.Skip(".ci/run needs bash and git: install them")
	}
	script, err := filepath.Abs(filepath.Join(root, ".ci", "record.sh"))
	require.NoError(t, err)
	dir := t.TempDir()
	t.Setenv("GOWORK", "off") // the file go.work below is not a real one

	for _, step := range []struct {
		why, env, runs string
		fails          bool
	}{
		{why: "an empty record", env: "BEFORE=echo 1 >a; echo 1 >b; echo use >go.work", runs: "a b/c"},
		{why: "the same inputs"},
		{why: "a changed input", env: "BEFORE=echo 2 >b", runs: "b/c"},
		{why: "an earlier version", env: "BEFORE=echo 1 >b"},
		{why: "another seed", env: "TENET_SEED=77", runs: "a b/c"},
		{why: "another pin", env: "BEFORE=echo replace $module v2 >>go.work"},
		{why: "another workspace", env: "BEFORE=echo godebug >>go.work", runs: "a b/c"},
		{why: "all is asked for", env: "USE_RECORD=false", runs: "a b/c"},

		{why: "a failure", env: "BEFORE=echo 2 >a; ACTION=false", runs: "a", fails: true},
		{why: "a missing program", env: "ACTION=incomplete why", runs: "a"},
		{why: "an edit that is undone", env: "ACTION=touch -t 200001010000 started; touch a", runs: "a"},
		{why: "an edit during the run", env: "ACTION=echo 3 >a", runs: "a"},
		{why: "the version after the edit has not passed", runs: "a"},
		{why: "nor has the version before it", env: "BEFORE=echo 2 >a", runs: "a"},

		{why: "a failure with inputs that had passed", env: "BEFORE=use_record=false; ACTION=false", runs: "a b/c", fails: true},
		{why: "that failure has removed the passes", runs: "a b/c"},
		{why: "no hashes", env: "BEFORE=hash_parts() { false; }", fails: true},
	} {
		bash := exec.CommandContext(t.Context(), "bash", "-c", sectionWithTwoParts)
		bash.Dir = dir
		bash.Env = append(os.Environ(), "SCRIPT="+script, "TENET_SEED=1", "TENET_HISTORIES=")
		if step.env != "" {
			bash.Env = append(bash.Env, step.env)
		}
		output, err := bash.Output()
		require.Equal(t, step.fails, err != nil, "%s: %v", step.why, err)
		require.Equal(t, step.runs, strings.TrimSpace(string(output)), step.why)
	}
}
