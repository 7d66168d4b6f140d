// Package rsm defines the mutants of package rsm and the checks that must catch
// them, for Tenet's own tests. tenet mutants rsm runs them.
//
// Deprecated: This package exists only to test Tenet itself. To run the
// mutants, use the command tenet mutants.
package rsm

import (
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// Subject returns package rsm, and internal/wire, which has the encoding
// primitives of rsm and the protocols.
func Subject() *matrix.Subject {
	return &matrix.Subject{
		Name: "rsm", Packages: []string{"rsm", "internal/wire"}, Bugs: "rsm/testdata/bugs", Rungs: rungs,
	}
}

// rungs returns who looks for mistakes: examples and properties, the transcripts of mutants/scenarios.md, a second implementation of the sessions, and
// their specification.
func rungs(scratch string) []matrix.Rung {
	const reference, specification, scenarios = "^TestSessionsAreThoseOfTheReference$", "^TestSessionsAreThoseOfTheSpecification$", "^TestScenario"
	const large = "^TestCommandPathFollowsTheSpecification$/^MC(TwoCommands|Duplicates)$" // too slow for each mutant
	test := func(name string, check matrix.GoTest) matrix.Rung {
		check.Package, check.Args = "rsm", matrix.Drawing(50)
		return matrix.Rung{Name: name, Groups: []string{matrix.Syntax, matrix.Scenario}, Checks: []matrix.Check{check}}
	}
	units := test("unit tests", matrix.GoTest{Tests: "^(Test|Example)", Skip: reference + "|" + specification + "|" + scenarios + "|" + large})
	units.Checks = slices.Insert(units.Checks, 0, matrix.Check(matrix.GoTest{Package: "internal/wire", Tests: "^(Test|Fuzz)"}))
	return []matrix.Rung{
		units,
		test("scenarios", matrix.GoTest{Tests: scenarios}),
		test("reference", matrix.GoTest{Tests: reference}),
		test("specification", matrix.GoTest{Tests: specification}),
		// Each of these bugs names its model.
		{Name: "spec check", Groups: []string{matrix.Spec}, Checks: []matrix.Check{&matrix.Specification{Scratch: scratch, Lay: lay}}},
	}
}

// lay copies the specification to a directory, with the changed files.
func lay(root string, changed map[string][]byte, dir string) error {
	err := os.CopyFS(dir, os.DirFS(filepath.Join(root, "spec", "rsm")))
	for file, content := range changed {
		err = errors.Join(err, os.WriteFile(filepath.Join(dir, filepath.Base(file)), content, 0o600))
	}
	return err
}
