package mutants

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/mutants/matrix"
)

const simulatorBugs = "internal/harness/testdata/bugs"

// searches are the systems that look for bugs. Each bug belongs to the first one
// that lists a prefix of its file.
var searches = []search{
	{"placement", "kv/internal/directory/ kv/shard/handoff.go kv/shard/client/first.go kv/shard/client/node.go", 200},
	{"lock", "lock/", 600}, {"shard", "kv/shard/", 600}, {"kv-cluster", "kv/cluster/", 100}, {"kv", "kv/", 200},
	{"paxoscommit", "twopc/", 200}, {"bft", "bft/", 200},
	{"persistent", "rsm/journal.go rsm/batch.go replicated/checkpoint.go replicated/resume.go replicated/version.go replicated/comparer.go", 1000},
	{"replicated", "", 3000},
}

// simulator returns faults that the running system once had, and the bugs of a
// blind trial. Only the simulator of whole nodes looks for them, from random
// seeds. Those that it has not found are in the subdirectory missed.
func simulator() *matrix.Subject {
	return &matrix.Subject{Name: "simulator", Bugs: simulatorBugs, Rungs: func(string) (rungs []matrix.Rung) {
		for _, s := range searches {
			rungs = append(rungs, matrix.Rung{Name: s.system, Groups: []string{matrix.Scenario}, Checks: []matrix.Check{s}, OneBuild: true})
		}
		return rungs
	}}
}

// search is the check "tenet simulate cluster --system system --runs runs".
type search struct {
	system string
	// files are prefixes, separated by spaces.
	files string
	runs  int
}

func searchFor(file string) search {
	i := 0
	for !slices.ContainsFunc(strings.Split(searches[i].files, " "), func(prefix string) bool { return strings.HasPrefix(file, prefix) }) {
		i++
	}
	return searches[i]
}

// Run implements matrix.Check. The unchanged code does not run all seeds, only
// the first one and each that has found a bug.
func (s search) Run(ctx context.Context, w *matrix.Workspace) (matrix.Result, error) {
	test := func(seed uint64, runs int) matrix.GoTest {
		args := []string{"-system=" + s.system, fmt.Sprint("-first=", seed), fmt.Sprint("-runs=", runs)}
		return matrix.GoTest{Package: "internal/harness/systems", Tests: "^TestSearch$", Args: args}
	}
	w.Limit = max(w.Limit, time.Duration(s.runs)*5*time.Second) // a timeout counts as caught
	switch {
	case w.Mutant == nil || w.Mutant.Patched == "":
		return test(1, 1).Run(ctx, w)
	case searchFor(w.Mutant.Patched) != s:
		return matrix.Result{Outcome: matrix.NotMeant}, nil
	}
	result, err := test(1, s.runs).Run(ctx, w)
	if n, _ := fmt.Sscanf(result.Why, "seed %d:", &result.Seed); n == 0 || err != nil {
		return result, err
	}
	unchanged := *w
	unchanged.Mutant = nil
	control, err := test(result.Seed, 1).Run(ctx, &unchanged)
	if err == nil && control.Outcome != matrix.Passed {
		err = fmt.Errorf("the unchanged code fails too: %s", control.Why)
	}
	return result, err
}
