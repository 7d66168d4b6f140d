package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

// counters are models of testdata/spec/Counter.tla. There is at least one for
// each exit code.
var counters = []struct {
	config string
	code   int
	out    string
	// tlc is the exit code of TLC, if it is different.
	tlc int
}{
	{"holds", 0, "holds.cfg: HOLDS: InRange\n  4 distinct states, 5 generated, depth 4", 0},
	{"assumption", 10, "VIOLATION: LimitIsPositive", 0},
	{"deadlock", 11, "VIOLATION: deadlock", 0},
	{"invariant", 12, "VIOLATION: Low\n", 0},
	{"always", 12, "VIOLATION: AlwaysLow\n", 0},
	{"step", 13, "VIOLATION: Growing\n", 0},
	{"initial", 13, "VIOLATION: StartsAtOne\n", 0},
	{"assert", 14, "x is too large", 0},
	{"postcondition", 10, "VIOLATION: Larger\n", 255},
	{"postconditions", 10, "VIOLATION: Larger\n", 255},
	{"next", 75, "Counter.tla:17:52", 0},
	{"comparable", 76, "Evaluating Comparable", 0},
	{"undefined", 151, "undefined.cfg:3:11: the module Counter does not define Nowhere", 0},
	{"unassigned", 151, "the constant Limit has no value", 0},
	{"nonsense", 255, "nonsense.cfg:2:13:", 0},
	{"temporal", 255, "the engine checks safety only by default, and not Returns (testdata/spec/Counter.tla:25:14)", -1},
}

func TestSpecCheckExitCodes(t *testing.T) {
	for _, c := range counters {
		code, out, errs := tenet(t, "", "spec", "check", "-q", "--module", "Counter", "testdata/spec/"+c.config+".cfg")
		require.Equal(t, c.code, code, "%s: %s%s", c.config, out, errs)
		require.Contains(t, out, c.out, c.config)
		require.Empty(t, errs, c.config)
	}
	for module, want := range map[string]string{"Syntax": `Syntax.tla:4:1: found Next, expected ")"`, "Names": "Names.tla:3:13: unknown name Zero"} {
		code, out, _ := tenet(t, "", "spec", "check", "testdata/spec/"+module+".cfg")
		require.Equal(t, 150, code, out)
		require.Contains(t, out, want)
	}
}

func TestSpecCheckForMachines(t *testing.T) {
	report := func(config string) (r struct {
		Model, Engine, Outcome, Violated, Text string
		ExitCode                               int
		Generated, Distinct, Depth             int64
		Properties, Warnings                   []string
		Result                                 struct {
			Verdict string
			Trace   []struct {
				Action string
				State  map[string]string
			}
		}
	}) {
		code, out, errs := tenet(t, "", "spec", "check", "--json", "--workers", "1", "--module", "Counter", "testdata/spec/"+config)
		require.NoError(t, json.Unmarshal([]byte(out), &r), errs)
		require.Equal(t, code, r.ExitCode)
		require.Empty(t, errs)
		return r
	}
	r := report("holds.cfg")
	require.Equal(t, outcomeHolds, r.Outcome)
	require.Equal(t, []int64{5, 4, 4}, []int64{r.Generated, r.Distinct, r.Depth})
	require.Equal(t, []string{"InRange"}, r.Properties)

	r = report("step.cfg")
	require.Equal(t, outcomeViolated, r.Outcome)
	require.Equal(t, "Growing", r.Violated)
	require.Equal(t, "property violated", r.Result.Verdict)
	require.Len(t, r.Result.Trace, 5)
	require.Equal(t, "Reset", r.Result.Trace[4].Action)
	require.Equal(t, map[string]string{"x": "0"}, r.Result.Trace[4].State)
	require.Contains(t, r.Text, "State 5: <Reset")

	_, out, _ := tenet(t, "", "spec", "check", "--json", "--module", "Counter", "testdata/spec/unnamed.cfg")
	require.Contains(t, out, `"properties": []`)
	require.Equal(t, 2, strings.Count(out, `"seconds"`))
	require.NotContains(t, out, `"duration"`)
	_, out, _ = tenet(t, "", "spec", "check", "--json", "--module", "Counter", "testdata/spec/none.cfg")
	require.Contains(t, out, `"properties": []`)

	r = report("undefined.cfg")
	require.Equal(t, outcomeFailed, r.Outcome)
	require.Contains(t, r.Text, "undefined.cfg:3:11")
}

// The models of this repository can be checked from their folders, and find
// their abstract modules.
func TestSpecCheckFindsAbstractModules(t *testing.T) {
	sample.Deep(t)
	code, out, errs := tenet(t, "", "spec", "check", "-q", "../../spec/twopc/MCOneParticipant.cfg")
	require.Zero(t, code, "%s%s", out, errs)
	require.Contains(t, out, "4,436 distinct states, 15,843 generated, depth 23")
	code, out, _ = tenet(t, "", "spec", "check", "-q", "../../spec/twopc/MCLiveness.cfg")
	require.Equal(t, 255, code)
	require.Contains(t, out, "not BranchesEnd (../../spec/twopc/TwoPhaseCommit.tla:")
	code, out, _ = tenet(t, "", "spec", "check", "-q", "--temporal", "../../spec/paxos/MCLiveness.cfg")
	require.Zero(t, code)
	require.Contains(t, out, "HOLDS: DuelsEnd")
}
