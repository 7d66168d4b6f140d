package picture

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/rundiagram"
)

// WriteViolation writes the page of a violation to a file.
func WriteViolation(file string, system *explore.System, v *explore.Violation) error {
	return rundiagram.OfViolation(system, v).WriteFile(file)
}

// WriteRun writes the page of a run to a file. It does not check the run.
func WriteRun(file string, system *explore.System, run *explore.Run) error {
	return rundiagram.OfRun(system, run).WriteFile(file)
}

// TB is the part of [testing.TB] that [Log] uses.
type TB interface {
	Helper()
	Logf(format string, args ...any)
	ArtifactDir() string
}

// Log writes the page of a violation to counterexample.html in the test's
// artifact directory, and logs how to get it. It does nothing if v is nil, and
// never fails the test. A second call in one test replaces the page.
func Log(t TB, system *explore.System, v *explore.Violation) {
	t.Helper()
	rundiagram.Log(t, system, v)
}
