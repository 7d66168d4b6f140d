package tla

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/eval"
)

// Part identifies the part of a model that failed to load.
type Part uint8

// The parts of a model that a [LoadError] can refer to.
const (
	// Configuration means that the configuration file cannot be read or parsed.
	Configuration Part = iota + 1
	// Specification means that a module is missing, is not valid TLA+, or uses an
	// undefined name.
	Specification
	// Assignment means that the configuration leaves a constant without a value,
	// or names an undefined formula.
	Assignment
	// Evaluation means that an expression needed before the search cannot be
	// evaluated, or that a formula has the wrong level for its use. An error in
	// the SYMMETRY set belongs to Assignment.
	Evaluation
	// Support means that the specification uses a feature that the engine lacks.
	Support
	// Invariants means that an invariant is not a state predicate.
	Invariants
)

var partNames = map[Part]string{
	Configuration: "configuration", Specification: "specification", Assignment: "assignment", Evaluation: "evaluation", Support: "support",
	Invariants: "invariants",
}

func (p Part) String() string { return partNames[p] }

// Exit codes of TLC 2.18 for models that it cannot check.
const (
	exitEvaluation    = 75
	exitInvariants    = 76
	exitSpecification = 150
	exitAssignment    = 151
	exitOther         = 255
)

// ExitCode returns the exit code of TLC 2.18 for an error in this part.
func (p Part) ExitCode() int {
	switch p {
	case Specification:
		return exitSpecification
	case Assignment:
		return exitAssignment
	case Evaluation:
		return exitEvaluation
	case Invariants:
		return exitInvariants
	}
	return exitOther
}

// LoadError reports why a model cannot be checked. Err is a *syntax.Error, an
// *eval.Error, several of them joined, an *OverrideError, or an error of the file
// system.
type LoadError struct {
	Part Part
	Err  error
}

func (e *LoadError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *LoadError) Unwrap() error { return e.Err }

// checkSafetyOnly ends the error about a temporal formula that cannot be compiled.
const checkSafetyOnly = "; or check only safety (LeaveOutTemporal, --leave-out-temporal)"

// TemporalError reports that a model has temporal properties, such as <>P and P
// ~> Q, and was loaded with neither WithTemporal nor LeaveOutTemporal.
type TemporalError struct {
	Formulas []eval.Formula
}

func (e *TemporalError) Error() string {
	var b strings.Builder
	b.WriteString("the engine checks safety only by default, and not")
	for i, f := range distinct(e.Formulas) {
		if i > 0 {
			b.WriteString(",")
		}
		b.WriteString(" " + describeFormula(f))
	}
	b.WriteString(": check it too (WithTemporal, --temporal), or leave it out (LeaveOutTemporal, --leave-out-temporal)")
	return b.String()
}

// distinct returns the formulas without repetitions: formulas at the same place
// of the same property. A definition that is instantiated several times gives
// such repetitions.
func distinct(formulas []eval.Formula) (rest []eval.Formula) {
	for _, f := range formulas {
		if !slices.Contains(rest, f) {
			rest = append(rest, f)
		}
	}
	return rest
}

func describeFormula(f eval.Formula) string {
	return fmt.Sprintf("%s (%s:%v)", f.Property, f.File, f.Span.Start)
}
