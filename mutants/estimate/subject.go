// Package estimate defines the mutants of package detector/estimate and the
// checks that must catch them, for Tenet's own tests. tenet mutants estimate
// runs them.
//
// Deprecated: This package exists only to test Tenet itself. To run the
// mutants, use the command tenet mutants.
package estimate

import "github.com/tenet-go/tenet/mutants/matrix"

// Subject returns the estimators.
func Subject() *matrix.Subject {
	const folder, scenarios = "detector/estimate", "^TestScenario"
	rung := func(name string, check matrix.GoTest) matrix.Rung {
		check.Package, check.Args = folder, matrix.Drawing(50)
		return matrix.Rung{Name: name, Groups: []string{matrix.Syntax, matrix.Scenario}, Checks: []matrix.Check{check}}
	}
	return &matrix.Subject{
		Name: "estimate", Packages: []string{folder}, Bugs: folder + "/testdata/bugs",
		Rungs: func(string) []matrix.Rung {
			return []matrix.Rung{
				rung("unit tests", matrix.GoTest{Tests: "^(Test|Example)", Skip: scenarios}),
				rung("scenarios", matrix.GoTest{Tests: scenarios}),
			}
		},
	}
}
