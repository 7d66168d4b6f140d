package mutants

import "github.com/tenet-go/tenet/mutants/matrix"

// ring returns the placement of keys on nodes. The test that placement never
// changes comes last: it notices any change, and would hide weak properties.
func ring() *matrix.Subject {
	const folder, scenarios, golden = "kv/ring", "^TestScenario", "^(TestPlacementNeverChanges|Example)"
	rung := func(name string, check matrix.GoTest) matrix.Rung {
		check.Package, check.Args = folder, matrix.Drawing(100)
		return matrix.Rung{Name: name, Groups: []string{matrix.Syntax, matrix.Scenario}, Checks: []matrix.Check{check}}
	}
	return &matrix.Subject{
		Name: "ring", Packages: []string{folder}, Bugs: folder + "/testdata/bugs",
		Rungs: func(string) []matrix.Rung {
			return []matrix.Rung{
				rung("scenarios", matrix.GoTest{Tests: scenarios}),
				rung("unit tests", matrix.GoTest{Tests: "^Test", Skip: scenarios + "|" + golden}),
				rung("stored placement", matrix.GoTest{Tests: golden}),
			}
		},
	}
}
