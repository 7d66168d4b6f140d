//go:build extended

package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/raft/rafttest"
)

// withForgetful adds a Raft whose nodes send their votes before these are on
// disk, for the time of one test.
func withForgetful(t *testing.T) {
	t.Helper()
	planted := func(systems evidence.Systems) evidence.Systems {
		return func(flags *flag.FlagSet) func() (*explore.System, error) {
			sound := systems(flags)
			return func() (*explore.System, error) {
				s, err := sound()
				if err == nil {
					s.Protocol = evidence.Hasty[raft.VoteResponse]().Plant(s.Protocol)
				}
				return s, err
			}
		}
	}
	p := rafttest.Evidence()
	p.Name, p.Explored, p.Simulated.Systems = "forgetful", planted(p.Explored), planted(p.Simulated.Systems)
	exploring(t, p)
}

func TestBugsPlantedInRaftAreFoundAndReplayed(t *testing.T) {
	withForgetful(t)
	for verb, args := range map[string][]string{
		"explore":  {"explore", "forgetful", "--campaigning", "1,2", "--commands", "0", "--crashes", "1"},
		"simulate": {"simulate", "forgetful", "--nodes", "5", "--seed", "1", "--runs", "20", "--events", "500"},
	} {
		path := filepath.Join(t.TempDir(), "found.schedule")
		code, out, errs := tenet(t, "", append(args, "--keep", path)...)
		require.Equal(t, exitViolated, code, "%s: %s%s", verb, out, errs)
		require.Contains(t, out, `The property "`+raftmodel.VoteIsDurable+`" (always) is violated`, verb)
		require.Contains(t, out, "tenet replay "+path)

		code, out, errs = tenet(t, "", "replay", path)
		require.Equal(t, exitViolated, code, errs)
		require.Contains(t, out, `The property "`+raftmodel.VoteIsDurable+`" (always) is violated`, verb)

		// Without the bug, the schedule delivers a vote that was not sent yet.
		kept, err := os.ReadFile(path)
		require.NoError(t, err)
		sound := filepath.Join(t.TempDir(), "sound.schedule")
		require.NoError(t, os.WriteFile(sound, bytes.Replace(kept, []byte("forgetful"), []byte("raft"), 1), 0o600))
		code, out, errs = tenet(t, "", "replay", sound)
		require.NotEqual(t, exitViolated, code, "%s: %s%s", verb, out, errs)
	}
}

func TestExploreRaft(t *testing.T) {
	code, out, errs := tenet(t, "", "explore", "raft", "--model", "MCSingle", "--json")
	require.Zero(t, code, errs)
	var r exploreReport
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	require.Equal(t, "holds", r.Outcome)
	require.Equal(t, "raft --model=MCSingle", r.System)
	require.Contains(t, r.Always, raftmodel.ElectionSafety)
	require.Empty(t, r.Unreached)
	require.Equal(t, "1 node, terms to 3, 2 commands, 1 read, 2 crashes of any node, unreliable network", r.Bounds)
	require.Positive(t, r.Actions[raft.ActionPropose])

	if !sample.Full() {
		return
	}
	// The same bounds, given by flags, have the same worlds.
	code, out, errs = tenet(t, "", "explore", "raft", "--json", "--nodes", "1", "--max-term", "3", "--campaigning", "", "--commands", "2", "--reads", "1", "--crashes", "2")
	require.Zero(t, code, errs)
	var again exploreReport
	require.NoError(t, json.Unmarshal([]byte(out), &again))
	require.Equal(t, r.Bounds, again.Bounds)
	require.Equal(t, [3]uint64{r.Distinct, r.Generated, uint64(r.Depth)}, [3]uint64{again.Distinct, again.Generated, uint64(again.Depth)})
}

func TestSimulateRaft(t *testing.T) {
	sample.Deep(t)
	args := []string{"simulate", "raft", "--seed", "3", "--runs", "4", "--events", "500"}
	code, out, errs := tenet(t, "", args...)
	require.Zero(t, code, errs)
	require.Contains(t, out, "simulate raft: HOLDS: no run shows a violation")
	require.Regexp(t, `\n  [0-9,]+ client operations, [0-9,]+ with a result\n`, out)

	var r, again simulateReport
	code, out, errs = tenet(t, "", append(args, "--json")...)
	require.Zero(t, code, errs)
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	require.Positive(t, r.Operations.Answered)
	require.GreaterOrEqual(t, r.Operations.Asked, r.Operations.Answered)
	_, out, _ = tenet(t, "", append(args, "--json", "--workers", "1")...)
	require.NoError(t, json.Unmarshal([]byte(out), &again))
	require.Equal(t, r, again, "the same seeds give the same runs")
}

// TestSimulatedRaftIsVaried checks that flags choose what is simulated, and
// that the name of the system has these flags.
func TestSimulatedRaftIsVaried(t *testing.T) {
	code, out, errs := tenet(t, "", "simulate", "raft", "--events", "300", "--nodes", "5", "--clients", "3", "--keys", "1", "--snapshot-every", "7",
		"--trailing", "0", "--pre-vote=false", "--check-quorum=false")
	require.Zero(t, code, errs)
	require.Contains(t, out, "simulate raft --check-quorum=false --clients=3 --keys=1 --nodes=5 --pre-vote=false --snapshot-every=7 --trailing=0: HOLDS")

	system, err := evidence.Named(explored, "simulate raft --nodes=5")
	require.NoError(t, err)
	require.Len(t, system.Nodes, 5)
}

func TestRaftSaysWhatIsWrong(t *testing.T) {
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"simulate", "raft", "--nodes", "0"}, "--nodes 0: expected 1 to 64"},
		{[]string{"simulate", "raft", "--nodes", "65"}, "--nodes 65: expected 1 to 64"},
		{[]string{"simulate", "raft", "--clients", "0"}, "--clients 0: expected 1 to 255"},
		{[]string{"simulate", "raft", "--clients", "256"}, "--clients 256: expected 1 to 255"},
		{[]string{"simulate", "raft", "--keys", "0"}, "--keys 0: expected 1 to 10000"},
		{[]string{"simulate", "raft", "--snapshot-every", "0"}, "--snapshot-every 0: expected 1 or more"},
		{[]string{"simulate", "raft", "--snapshot-every", "-1"}, `invalid argument "-1" for "--snapshot-every"`},
		{[]string{"simulate", "raft", "--pre-vote=x"}, `invalid argument "x" for "--pre-vote"`},
		{[]string{"simulate", "raft", "--pre-vote", "x"}, `unknown command "x" for "tenet simulate raft"`},
		{[]string{"simulate", "raft", "--model", "MCSingle"}, "unknown flag: --model"},
		{[]string{"simulate", "raft", "--runs", "0"}, "--runs 0: expected 1 or more"},
		{[]string{"simulate", "textbook-2pc"}, `unknown command "textbook-2pc"`},
		{[]string{"explore", "raft", "--nodes", "0"}, "--nodes 0: expected 1 to 64"},
		{[]string{"explore", "raft", "--nodes", "65"}, "--nodes 65: expected 1 to 64"},
		{[]string{"explore", "raft", "--campaigning", "x"}, `invalid argument "x" for "--campaigning" flag: "x" is not a node`},
		{[]string{"explore", "raft", "--pre-vote", "4"}, "--pre-vote: unknown node 4"},
		{[]string{"explore", "raft", "--commands", "-1"}, "--commands -1: expected 0 to 9"},
		{[]string{"explore", "raft", "--network", "pigeons"}, "expected unreliable, once or ordered"},
		{[]string{"explore", "raft", "--model", "MC"}, `--model "MC": expected one of MC`},
		{[]string{"explore", "raft", "--model", "MCSingle", "--nodes", "3"}, "--model and --nodes: --model sets its own bounds"},
	} {
		code, out, errs := tenet(t, "", c.args...)
		require.Equal(t, exitUsage, code, "%v: %s", c.args, out)
		require.Contains(t, errs, c.want, "%v", c.args)
	}
}
