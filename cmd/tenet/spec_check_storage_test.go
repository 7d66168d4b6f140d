//go:build extended

package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla/check"
)

// writeSquare writes a model of side*side states to the working directory.
func writeSquare(t *testing.T, side int) {
	const model = "SPECIFICATION Spec CHECK_DEADLOCK FALSE "
	for file, text := range map[string]string{
		"Square.tla": fmt.Sprintf(`---- MODULE Square ----
EXTENDS Naturals
VARIABLES row, at
Last == %d
Down == row < Last /\ row' = row + 1 /\ at' = at
Right == at.column < Last /\ at' = [kind |-> "moved", column |-> at.column + 1] /\ row' = row
Spec == row = 0 /\ at = [kind |-> "start", column |-> 0] /\ [][Down \/ Right]_<<row, at>> /\ WF_<<row, at>>(Down \/ Right)
Typed == row \in Nat
Ends == <>(row = Last)
Returns == []<>(row = 0)
Inside == row + at.column < 2 * Last
====`, side-1),
		"Square.cfg": model + "INVARIANT Typed", "Ends.cfg": model + "PROPERTY Ends",
		"Returns.cfg": model + "PROPERTY Returns", "Inside.cfg": model + "INVARIANT Inside",
	} {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	}
}

func TestSpecCheckStorageFlags(t *testing.T) {
	t.Chdir(t.TempDir())
	writeSquare(t, 5)
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"--memory 1MB -config Returns Square.tla", 13, "VIOLATION: Returns"},
		{"--memory 0 Square.cfg", 0, "25 distinct states"},
		{"-checkpoint 0 Square.tla", 0, "25 distinct states"},
		{"-checkpoint 5 -config Ends Square.tla", 0, "Checkpoint written to states"},
		{"--checkpoint 1h -metadir meta -config Ends Square.tla", 0, "Checkpoint written to meta"},
		{"-checkpoint 5 -simulate num=1 Square.tla", 0, "--checkpoint has no effect with --simulate"},
		{"-checkpoint soon Square.tla", exitUsage, `--checkpoint "soon": expected an interval`},
		{"--checkpoint -1s Square.tla", exitUsage, `--checkpoint "-1s": expected an interval`},
		{"-checkpoint -deadlock Square.tla", exitUsage, "-checkpoint needs a value"},
		{"-recover none Square.tla", exitUsage, "no checkpoint in none"},
		{"-recover none --engine tlc Square.tla", exitUsage, "--recover does not work with --engine tlc"},
		{"-metadir Square.cfg Square.tla", exitUsage, "choose another directory with --metadir"},
	} {
		code, out, errs := tenet(t, "", strings.Fields("spec check "+c.args)...)
		require.Equal(t, c.code, code, "%s: %s%s", c.args, out, errs)
		require.Contains(t, out+errs, c.want, c.args)
	}
	require.NoDirExists(t, "states")
	left, err := os.ReadDir("meta")
	require.NoError(t, err)
	require.Empty(t, left)
}

// A specification may end its search after some time, and that is no verdict.
func TestSpecReportKeepsTheCheckpointOfAnUnfinishedSearch(t *testing.T) {
	for _, c := range []struct {
		found check.Result
		kept  bool
	}{
		{check.Result{Verdict: check.Undecided, Limit: "interrupted"}, true},
		{check.Result{Verdict: check.Undecided, Limit: `TLCSet("exit", TRUE)`}, true},
		{check.Result{Verdict: check.Undecided, Complete: true, Unchecked: []string{"Live"}}, false},
		{check.Result{Verdict: check.OK, Complete: true}, false},
		{check.Result{Verdict: check.Deadlock}, false},
	} {
		var r specReport
		c.found.Checkpoint = "states/M"
		r.fill(&c.found)
		require.Equal(t, c.kept, !r.obsolete, c.found)
		require.Equal(t, c.kept, strings.Contains(r.Text, "--recover states/M"), c.found)
	}
}

func TestSpecCheckLargerThanMemory(t *testing.T) {
	sample.Deep(t)
	t.Chdir(t.TempDir())
	writeSquare(t, 700)
	for _, args := range []string{"--memory 4MiB Square.cfg", "--temporal --memory 256MiB --module Square Ends.cfg", "--memory 4MiB -config Ends Square.tla"} {
		code, out, errs := tenet(t, "", strings.Fields("spec check "+args)...)
		require.Equal(t, 0, code, "%s: %s%s", args, out, errs)
		require.Contains(t, out, "490,000 distinct states, 978,601 generated, depth 1399", args)
	}
}
