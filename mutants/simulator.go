package mutants

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// simulator returns faults that the running system once had, and the bugs of a
// blind trial. Only the simulator of whole nodes looks for them, from random
// seeds. Those that it has not found are in the subdirectory missed.
func simulator() *matrix.Subject {
	return &matrix.Subject{Name: "simulator", Bugs: "internal/sim/testdata/bugs", Rungs: func(string) (rungs []matrix.Rung) {
		for _, s := range []search{
			{"replicated", 2000, []string{"host/", "replicated/", "rsm/", "raft/", "multipaxos/", "recovery/"}},
			{"lock", 300, []string{"lock/"}},
			{"shard", 300, []string{"kv/shard/"}},
			{"kv", 100, []string{"kv/"}},
			{"paxoscommit", 100, []string{"twopc/"}},
		} {
			rungs = append(rungs, matrix.Rung{Name: s.system, Groups: []string{matrix.Scenario}, Checks: []matrix.Check{s}})
		}
		return rungs
	}}
}

// search is the check "tenet simulate cluster --system system --runs runs", for the
// bugs in some directories.
type search struct {
	system string
	runs   int
	dirs   []string
}

// Run implements matrix.Check.
func (s search) Run(ctx context.Context, w *matrix.Workspace) (matrix.Result, error) {
	if w.Mutant != nil {
		for file := range w.Mutant.Files {
			if !slices.ContainsFunc(s.dirs, func(dir string) bool { return strings.HasPrefix(file, dir) }) {
				return matrix.Result{Outcome: matrix.NotMeant}, nil
			}
		}
	}
	args := []string{"-system=" + s.system, fmt.Sprint("-runs=", s.runs)}
	return matrix.GoTest{Package: "internal/sim/systems", Tests: "^TestSearch$", Args: args}.Run(ctx, w)
}
