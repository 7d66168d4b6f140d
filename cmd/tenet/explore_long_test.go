//go:build extended

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

func TestExploreSaysWhatIsWrong(t *testing.T) {
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"explore", "textbook-2pc", "--resource-managers", "0"}, "--resource-managers 0: expected 1 to 16"},
		{[]string{"explore", "twopc", "--scopes", "1,x"}, `invalid argument "1,x" for "--scopes" flag: "x" is not a node`},
		{[]string{"explore", "twopc", "--scopes", "1,7"}, "--scopes: unknown node 7, expected one of [1 2]"},
		{[]string{"explore", "twopc", "--network", "pigeons"}, "expected unreliable, once or ordered"},
		{[]string{"explore", "twopc", "--crashing", "7"}, "--crashing: unknown node 7, expected one of [0 1 2]"},
		{[]string{"explore", "twopc", "--model", "MC"}, `--model "MC": expected one of MC`},
		{[]string{"explore", "twopc", "--model", "MCOneTransaction", "--crashes", "3"}, "--model sets its own bounds"},
		{[]string{"explore", "twopc", "--reduce"}, "--reduce: twopc does not support reductions"},
		{[]string{"explore", "raft", "--reduce", "--network", "once"}, "--reduce needs the unreliable network"},
		{[]string{"explore", "raft", "--reduce", "--max-depth", "3"}, "--max-depth cannot limit a reduced search"},
		{[]string{"explore", "raft", "--reduce", "--without", "magic"}, "expected one of subsumption,"},
		{[]string{"explore", "raft", "--without", "symmetry"}, "--without needs --reduce"},
		{[]string{"explore", "raft", "--reduce", "--memory", "1GiB"}, "--memory cannot limit a reduced search"},
		{[]string{"explore", "twopc", "--memory", "much"}, "expected a size such as 500MB"},
		{[]string{"explore", "twopc", "--timeout", "-1s"}, "expected 0 or more"},
		{[]string{"explore", "twopc", "--workers", "1000000"}, "--workers 1000000: expected 0 to 256"},
		{[]string{"explore", "threepc"}, `unknown command "threepc"`},
		{[]string{"simulate", "twopc", "--runs", "0"}, "--runs 0: expected 1 or more"},
		{[]string{"simulate", "twopc", "--check-every", "-1"}, "--check-every -1: expected 0 or more"},
		{[]string{"explore", "twopc", "--max-depth", "-1"}, "--max-depth -1: expected 0 or more"},
		{[]string{"simulate", "twopc", "--participants", "0"}, "expected 1 to 64"},
		{[]string{"simulate", "twopc", "--coordinators", "0"}, "expected 1 to 64"},
		{[]string{"simulate", "twopc", "--clients", "0"}, "expected 1 to 10000"},
		{[]string{"explore", "twopc", "--participants", "1000000"}, "--participants 1000000: expected 1 to 64"},
		{[]string{"replay", filepath.Join("testdata", "none.schedule")}, "no such file"},
	} {
		code, _, errs := tenet(t, "", c.args...)
		require.Equal(t, exitUsage, code, "%v", c.args)
		require.Contains(t, errs, c.want, "%v", c.args)
	}
}

// TestCalibration compares the explorer's figures for the TLA+ example TwoPhase
// with those that TLC and others find.
func TestCalibration(t *testing.T) {
	for n, want := range map[int][3]int{
		3: {1_146, 288, 11}, 5: {58_146, 8_832, 17}, 7: {2_744_706, 296_448, 23},
	} {
		if n == 7 && !sample.Full() {
			continue
		}
		code, out, errs := tenet(t, "", "explore", "textbook-2pc", "--resource-managers", fmt.Sprint(n), "--json")
		require.Zero(t, code, errs)
		var r exploreReport
		require.NoError(t, json.Unmarshal([]byte(out), &r))
		require.Equal(t, want, [3]int{int(r.Generated), int(r.Distinct), r.Depth}, "%d resource managers", n)
		require.Equal(t, "holds", r.Outcome)
		require.Empty(t, r.Unreached)
	}
}

func TestEachReductionCanBeTurnedOff(t *testing.T) {
	sample.Deep(t)
	search := func(flags ...string) (r exploreReport) {
		code, out, errs := tenet(t, "", append([]string{"explore", "raft", "--campaigning=1,2", "--commands=0", "--json", "--reduce"}, flags...)...)
		require.Zero(t, code, errs)
		require.NoError(t, json.Unmarshal([]byte(out), &r))
		return r
	}
	all := search()
	require.Equal(t, reductionNames, all.Reductions)
	for _, name := range reductionNames {
		r := search("--without", name)
		require.NotContains(t, r.Reductions, name)
		require.Greater(t, r.Distinct, all.Distinct, name)
	}
}

func TestViolationsAreShownEvenIfTheyCannotBeKept(t *testing.T) {
	withBroken(t)
	t.Setenv("TMPDIR", t.TempDir())
	code, out, errs := tenet(t, "", "explore", "broken", "--keep", filepath.Join(t.TempDir(), "none", "s"))
	require.Equal(t, exitViolated, code)
	require.Contains(t, out, `The property "nothing is sent" (always) is violated after 1 event:`)
	require.Contains(t, errs, "tenet: cannot save the schedule: ")
}

// TestSimulatedSystemsAreMadeAgain checks that a replayed schedule of a
// simulation has the system of that simulation. Such a system may have any
// number of crashes.
func TestSimulatedSystemsAreMadeAgain(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a.schedule")
	require.NoError(t, os.WriteFile(path, []byte("# system: simulate twopc\nPersistCoordinator 7: persist 7\n"+
		"Crash 1: crash 1, keeping 0 records in flight\nRecover 1: recover 1\nCrash 1: crash 1, keeping 0 records in flight\n"), 0o600))
	code, out, errs := tenet(t, "", "replay", path)
	require.Zero(t, code, errs)
	require.Contains(t, out, "4 events were replayed")
}
