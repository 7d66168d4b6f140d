package matrix

import (
	"context"
	"slices"
	"time"
)

// Rung is one way to look for mistakes. Each is run alone.
type Rung struct {
	Name string
	// Groups are the groups of mutants that the rung is for.
	Groups []string
	// Checks are what it runs: the rung catches a mutant if one of them does.
	Checks []Check
	// OneBuild compiles the patches of all packages together. It is for checks
	// whose test binary has all these packages.
	OneBuild bool
}

// Check looks for mistakes in a mutant.
type Check interface {
	// Run returns what it finds. It returns an error if it cannot tell: the
	// mutant does not compile, or a tool is broken. If something that it needs
	// is missing, the outcome is NotRun.
	Run(ctx context.Context, w *Workspace) (Result, error)
}

// Outcome is what a rung says about a mutant.
type Outcome string

// The outcomes.
const (
	Passed   Outcome = "-"
	Caught   Outcome = "caught"
	TimedOut Outcome = "time"    // caught, because it took many times as long as the unchanged source
	NotRun   Outcome = "not run" // something is missing
	NotMeant Outcome = ""        // the rung is not for this mutant
	Skipped  Outcome = "."       // another rung has caught it, and one was enough
)

// Catches reports whether the mutant is caught.
func (o Outcome) Catches() bool { return o == Caught || o == TimedOut }

// Result is the outcome and the reason for it.
type Result struct {
	Outcome Outcome `json:"outcome"`
	// Why is a line about what was caught, or what is missing.
	Why     string  `json:"why,omitempty"`
	Seconds float64 `json:"seconds"`
	// CPUSeconds is the processor time of the tests, without compilation.
	CPUSeconds float64 `json:"cpu_seconds,omitempty"`
	// Seed is the one with which a search has caught the mutant, or 0.
	Seed uint64 `json:"seed,omitempty"`
	// Package and Test name the test that has caught the mutant, if one has.
	Package string `json:"package,omitempty"`
	Test    string `json:"test,omitempty"`
}

// Workspace is where one mutant is planted.
type Workspace struct {
	// Root is the module's root, an absolute path.
	Root string
	// Folder is for files of this mutant only, and removed after it.
	Folder string
	// Mutant is nil for the unchanged source.
	Mutant *Mutant
	// Limit is how long a check may take, not counting preparations such as
	// compilation.
	Limit time.Duration
	// Hint, unless it is zero, is the only test that a GoTest runs.
	Hint Hint

	builder *builder
	reach   *reach
}

// meant reports whether the rung is for a mutant. All rungs are for the
// unchanged source.
func (r *Rung) meant(m *Mutant) bool { return m == nil || slices.Contains(r.Groups, m.Group) }

// hasOwnTests reports whether one of r.Checks is OwnTests.
func (r *Rung) hasOwnTests() bool {
	return slices.ContainsFunc(r.Checks, func(c Check) bool {
		_, own := c.(OwnTests)
		return own
	})
}

// run runs the checks of a rung until one catches the mutant.
func (r *Rung) run(ctx context.Context, w *Workspace) (Result, error) {
	if !r.meant(w.Mutant) {
		return Result{Outcome: NotMeant}, nil
	}
	sum := Result{Outcome: NotRun}
	for _, c := range r.Checks {
		result, err := c.Run(ctx, w)
		if err != nil {
			return sum, err
		}
		sum.Seconds, sum.CPUSeconds = sum.Seconds+result.Seconds, sum.CPUSeconds+result.CPUSeconds
		if sum.Outcome == NotRun || result.Outcome.Catches() {
			sum.Outcome, sum.Why, sum.Seed = result.Outcome, result.Why, result.Seed
			sum.Package = result.Package
			sum.Test = result.Test
		}
		if sum.Outcome.Catches() {
			break
		}
	}
	return sum, nil
}
