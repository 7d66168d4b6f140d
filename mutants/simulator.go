package mutants

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/harness/bugsearch"
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/mutants/matrix"
)

const simulatorBugs = "internal/harness/testdata/bugs"

// searches are the systems that look for bugs. Each bug belongs to the most
// relevant system that runs its file, and a bug of the runtime also to the system host.
// Any change to the runtime changes what a seed does, so a limit is well above the seeds
// that its rarest bug needs: about 5,000 for replicated.
var searches = []search{
	{system: "placement", runs: 200},
	{system: "lock", runs: 600},
	{system: "shard", runs: 600},
	{system: "kv-cluster", runs: 100},
	{system: "kv", runs: 200},
	{system: "paxoscommit", runs: 200},
	{system: "bft", runs: 200},
	{system: "persistent", runs: 1000},
	{system: "host", runs: 100},
	{system: "named", runs: 2000},
	{system: "replicated", runs: 10000},
	{system: "counter", runs: 200},
	{system: "detector", runs: 200},
	{system: "register", runs: 200},
	{system: "causal", runs: 200},
	{system: "eventual", runs: 200},
	{system: "benor", runs: 200},
	{system: "kv-cluster", scenario: contract.NamedLongFaults, runs: 60},
}

// simulator returns faults that the running system once had, and the bugs of a
// blind trial. Only the simulator of whole nodes looks for them, from random
// seeds. Those that it has not found are in the subdirectory missed.
func simulator() *matrix.Subject {
	return &matrix.Subject{Name: "simulator", Bugs: simulatorBugs, Rungs: func(string) (rungs []matrix.Rung) {
		for _, s := range searches {
			rungs = append(rungs, matrix.Rung{Name: cmp.Or(s.scenario, s.system), Groups: []string{matrix.Scenario}, Checks: []matrix.Check{s}, OneBuild: true})
		}
		return append(rungs, matrix.Rung{Name: "kv-server", Groups: []string{matrix.Scenario}, Checks: []matrix.Check{serverSearch{}}, OneBuild: true})
	}}
}

// search is the check "tenet simulate cluster --system system --runs runs".
type search struct {
	system string
	// scenario, unless it is "", is one that no seed draws.
	scenario string
	runs     int
}

// Run implements matrix.Check. The unchanged code does not run all seeds, only
// the first one and each that has found a bug.
func (s search) Run(ctx context.Context, w *matrix.Workspace) (matrix.Result, error) {
	test := func(seed uint64, runs int) matrix.GoTest {
		check := bugsearch.Test([]string{s.system}, seed, runs)
		if s.scenario != "" {
			check.Args = append(check.Args, "-scenario="+s.scenario)
		}
		return check
	}
	perRun := 5 * time.Second
	if contract.IsLong(s.scenario) {
		perRun = time.Minute
	}
	w.Limit = max(w.Limit, time.Duration(s.runs)*perRun) // a timeout counts as caught
	switch {
	case w.Mutant == nil || w.Mutant.Patched == "":
		return test(1, 1).Run(ctx, w)
	case !s.covers(w.Mutant):
		return matrix.Result{Outcome: matrix.NotMeant}, nil
	}
	seeds := test(1, s.runs)
	if w.Hint.Seed != 0 {
		seeds = test(w.Hint.Seed, 1)
	}
	result, err := seeds.Run(ctx, w)
	seed, _, violated := bugsearch.Violation(result)
	if !violated || err != nil {
		return result, err
	}
	result.Seed = seed
	unchanged := *w
	unchanged.Mutant = nil
	control, err := test(result.Seed, 1).Run(ctx, &unchanged)
	if err == nil && control.Outcome != matrix.Passed {
		err = fmt.Errorf("the unchanged code fails too: %s", control.Why)
	}
	return result, err
}

// showsOnlyIn has the bugs that do harm only in another system than that of their file.
var showsOnlyIn = map[string]string{"a backup of kv/cluster has one shard": "kv-cluster"}

// needsScenario has the bugs that need a scenario which no seed draws.
var needsScenario = map[string]string{
	"a removed node erases its causal writes": contract.NamedLongFaults,
	"a session waits for a lost write":        contract.NamedLongFaults,
}

func (s search) covers(bug *matrix.Mutant) bool {
	if needsScenario[bug.Name] != s.scenario {
		return false
	}
	if system, ok := showsOnlyIn[bug.Name]; ok {
		return s.system == system
	}
	systems := bugsearch.Systems(bug.Patched)
	if s.system == "host" {
		return slices.Contains(systems, "host")
	}
	return slices.Index(slices.DeleteFunc(systems, func(name string) bool { return name == "host" }), s.system) == 0
}

// serverSearch runs kv/server in process, since the simulator cannot run Pebble.
type serverSearch struct{}

// Run implements matrix.Check.
func (serverSearch) Run(ctx context.Context, w *matrix.Workspace) (matrix.Result, error) {
	runs := 1
	if w.Mutant != nil && w.Mutant.Patched != "" {
		if !strings.HasPrefix(w.Mutant.Patched, "kv/server/") {
			return matrix.Result{Outcome: matrix.NotMeant}, nil
		}
		runs = 80
	}
	w.Limit = max(w.Limit, time.Duration(runs)*15*time.Second)
	result, err := matrix.GoTest{Package: "kv/server", Tests: "^TestInProcess$", Args: []string{"-scenario=turmoil", fmt.Sprint("-runs=", runs)}}.Run(ctx, w)
	if err != nil || result.Outcome != matrix.Caught && result.Outcome != matrix.TimedOut {
		return result, err
	}
	// A seed does not repeat such a run, so the unchanged code cannot serve as a control.
	seed, violation, _ := bugsearch.Violation(result)
	if !strings.HasPrefix(violation, string(service.Consistent)+": ") || strings.Contains(violation, ": "+service.Liveness+": ") {
		return result, fmt.Errorf("kv/server fails without a violation of consistency: %s", result.Why)
	}
	result.Seed = seed
	return result, nil
}
