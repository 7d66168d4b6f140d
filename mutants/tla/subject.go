package tla

import (
	"slices"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// Patches are all bugs.
var Patches = slices.Concat(readPatches, valuePatches, compiledPatches, searchPatches)

// Group is the group of all mutants of the engine.
const Group = "tla"

// Mutants returns a mutant for each patch.
func Mutants(root string) ([]matrix.Mutant, error) { return matrix.Patched(root, Group, Patches) }

// corpora is the package whose tests compare results with recorded results of TLC.
const corpora = "tla/difftest"

// Rungs returns the checks that look for the bugs.
func Rungs() []matrix.Rung {
	rung := func(name string, checks ...matrix.Check) matrix.Rung {
		return matrix.Rung{Name: name, Groups: []string{Group, matrix.Scenario}, Checks: checks}
	}
	return []matrix.Rung{
		rung("unit tests", matrix.OwnTests{All: matrix.PackagesOf(Patches)}),
		rung("expressions", matrix.GoTest{Package: corpora, Tests: "^Test(Expressions|InfiniteSets)$"}),
		rung("models", matrix.GoTest{Package: corpora, Tests: "^Test(Mapped)?Models$"}),
		rung("steps", matrix.GoTest{Package: corpora, Tests: "^TestSteps$"}),
		rung("kept specifications", matrix.GoTest{Package: "tla", Tests: "^Test(Kept|Verdicts|Assumptions|ModelsAroundTheVerdicts)$"}),
		rung("counts of the specifications", matrix.GoTest{Package: "spec", Tests: countsTest}),
	}
}

// countsTest selects the quicker tests that compare the numbers of states of
// this repository's specifications with those of TLC.
const countsTest = "^TestModelsHold$/./^MC(AtomicCommit|OneParticipant|Liveness)$"
