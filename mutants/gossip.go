package mutants

import "github.com/tenet-go/tenet/mutants/matrix"

// gossip returns the rules that gossip adds to the failure detector. Only the
// comparison with the spec looks for the bugs, since they show that it can fail.
func gossip() *matrix.Subject {
	const folder = "detector/internal/mesh"
	comparison := matrix.Rung{
		Name:   "comparison with the spec",
		Groups: []string{matrix.Scenario},
		Checks: []matrix.Check{matrix.GoTest{Package: folder, Tests: "^TestSpec(EveryEdgeOfOneProcess|Paths)$"}},
	}
	return &matrix.Subject{
		Name:  "gossip",
		Bugs:  folder + "/testdata/bugs",
		Rungs: func(string) []matrix.Rung { return []matrix.Rung{comparison} },
	}
}
