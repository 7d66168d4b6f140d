package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/twopc/twopctest"
)

// exploring adds a protocol to those that can be explored, for the time of one
// test.
func exploring(t *testing.T, p *evidence.Protocol) {
	t.Helper()
	all := explored
	t.Cleanup(func() { explored = all })
	explored = append(slices.Clip(all), p)
}

// withBroken adds a protocol that violates a property, for the time of one
// test.
func withBroken(t *testing.T) {
	t.Helper()
	systems := func(flags *flag.FlagSet) func() (*explore.System, error) {
		sort := flags.String("sort", "always", "")
		return func() (*explore.System, error) {
			s, err := twopctest.Textbook(2)
			if err != nil {
				return nil, err
			}
			s.Properties = nil
			switch *sort {
			case "always":
				s.Properties = []explore.Property{{Name: "nothing is sent", Holds: nothingSent}}
			case "reachable":
				s.Properties = []explore.Property{{Name: "pigs fly", Kind: explore.Reachable, Holds: func(*explore.World) error { return errors.New("no") }}}
			}
			return s, nil
		}
	}
	exploring(t, &evidence.Protocol{Name: "broken", Title: "for this test", Explored: systems, Simulated: evidence.Simulated{Systems: systems}})
}

func nothingSent(w *explore.World) error {
	for i := range w.Inboxes {
		if w.Inboxes[i].Len() > 0 {
			return fmt.Errorf("%v is on its way", w.Inboxes[i].At(0).Message)
		}
	}
	return nil
}

func TestExploreShowsViolationsThatReplay(t *testing.T) {
	withBroken(t)
	path := filepath.Join(t.TempDir(), "found.schedule")
	code, out, errs := tenet(t, "", "explore", "broken", "--sort", "always", "--keep", path)
	require.Equal(t, exitViolated, code, errs)
	require.Contains(t, out, `The property "nothing is sent" (always) is violated after 1 event:`)
	require.Contains(t, out, "tenet replay "+path)

	code, out, errs = tenet(t, "", "replay", path)
	require.Equal(t, exitViolated, code, errs)
	require.Contains(t, out, `The property "nothing is sent" (always) is violated after 1 event:`)

	content, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Contains(t, string(content), "# system: broken --sort=always\n")

	require.NoError(t, os.WriteFile(path, []byte("# system: broken --sort=none\nRMPrepare 9: nonsense\n"), 0o600))
	code, _, errs = tenet(t, "", "replay", path)
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, path+": line 2: RMPrepare 9: nonsense is not enabled; enabled are:")

	code, out, _ = tenet(t, "", "replay", "--skip", path)
	require.Zero(t, code)
	require.Contains(t, out, "Not replayed: ")
	require.Contains(t, out, "0 events were replayed")
}

func TestExploreJSONOfViolations(t *testing.T) {
	withBroken(t)
	code, out, _ := tenet(t, "", "explore", "broken", "--json", "--keep", filepath.Join(t.TempDir(), "s"))
	require.Equal(t, exitViolated, code)
	var r exploreReport
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	require.Equal(t, "violated", r.Outcome)
	require.Equal(t, "nothing is sent", r.Violation.Property)
	require.Len(t, r.Violation.Schedule, 1)
}

func TestExploreDemandsThatWhatShouldBeReachedIs(t *testing.T) {
	withBroken(t)
	code, out, _ := tenet(t, "", "explore", "broken", "--sort", "reachable")
	require.Equal(t, exitViolated, code)
	require.Contains(t, out, "VIOLATION: a reachability goal was not reached")
	require.Contains(t, out, "NOT REACHED pigs fly")
}

func TestExploreWithinLimitsIsUndecided(t *testing.T) {
	code, out, _ := tenet(t, "", "explore", "textbook-2pc", "--resource-managers", "5", "--max-depth", "4")
	require.Equal(t, exitUndecided, code)
	require.Contains(t, out, "UNDECIDED: not all states were searched (depth 4)\n  bounds      5 resource managers, no crashes\n")
	code, out, _ = tenet(t, "", "explore", "textbook-2pc", "--resource-managers", "12", "--timeout", "1ns")
	require.Equal(t, exitUndecided, code)
	require.Contains(t, out, "time limit reached")
}

func TestReplayNeedsToKnowTheSystem(t *testing.T) {
	for content, want := range map[string]string{
		"":                                  "the schedule does not name its system",
		"# system: threepc\n":               `unknown protocol "threepc"`,
		"# system: twopc --nonsense=1\n":    "flag provided but not defined: -nonsense",
		"# system: twopc --model=MC\n":      `--model "MC": expected one of MC`,
		"# system: twopc --help\n":          "help requested",
		"# system: simulate\n":              "the schedule does not name its system",
		"# system: simulate textbook-2pc\n": "textbook-2pc has no simulation",
		"# system: twopc\nHandleVote: x\n":  "line 2: no node after the action",
	} {
		path := filepath.Join(t.TempDir(), "a.schedule")
		require.NoError(t, os.WriteFile(path, []byte(content), 0o600))
		code, _, errs := tenet(t, "", "replay", path)
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, want)
	}
}

func TestSimulate(t *testing.T) {
	code, out, errs := tenet(t, "", "simulate", "twopc", "--seed", "3", "--runs", "2", "--events", "300")
	require.Zero(t, code, errs)
	require.Contains(t, out, "HOLDS: no run shows a violation")
	require.Contains(t, out, "seeds 3 to 4")

	code, out, errs = tenet(t, "", "simulate", "twopc", "--seed", "3", "--runs", "2", "--events", "300", "--json")
	require.Zero(t, code, errs)
	var r, again simulateReport
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	require.Equal(t, 2, r.Runs)
	require.NotEmpty(t, r.Faults)
	_, out, _ = tenet(t, "", "simulate", "twopc", "--seed", "3", "--runs", "2", "--events", "300", "--json", "--workers", "1")
	require.NoError(t, json.Unmarshal([]byte(out), &again))
	require.Equal(t, r, again, "the same seeds give the same runs")
}

func TestSimulateShrinksViolationsThatReplay(t *testing.T) {
	withBroken(t)
	path := filepath.Join(t.TempDir(), "found.schedule")
	code, out, errs := tenet(t, "", "simulate", "broken", "--seed", "1", "--keep", path)
	require.Equal(t, exitViolated, code, errs)
	require.Contains(t, out, "is violated after 1 event:", "the schedule is made short")
	code, out, errs = tenet(t, "", "replay", path)
	require.Equal(t, exitViolated, code, errs)
	require.Contains(t, out, "nothing is sent")
}

func TestNegativeCrashesAreRefused(t *testing.T) {
	code, _, errs := tenet(t, "", "explore", "paxos", "--crashes", "-1")
	require.Equal(t, exitUsage, code, errs)
	require.Contains(t, errs, "--crashes -1: expected 0 or more")
}
