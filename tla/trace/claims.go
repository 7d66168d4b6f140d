package trace

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/eval"
)

// ErrAssumption is wrapped by the error about an ASSUME that is false for the
// model's constants.
var ErrAssumption = errors.New("an ASSUME is false")

// UncheckedError reports that a trace fits the specification, but that some of what
// the model asks for was not checked. It comes with a Result.
type UncheckedError struct {
	// Claims describes what was not checked, each with a remedy.
	Claims []string
	// Err is the first error of evaluating one of them, or nil.
	Err error
}

func (e *UncheckedError) Error() string {
	return "the trace fits, but this was not checked: " + strings.Join(e.Claims, "\n")
}

// Unwrap returns Err.
func (e *UncheckedError) Unwrap() error { return e.Err }

// claims accounts for what a model asks for, and a check of a trace does not cover.
type claims struct {
	missing []string // they keep the trace from passing
	skipped []string // on request

	unevaluated []string // the names of the formulas that could not be evaluated
	cause       error    // of the first of these
}

func newClaims(p *eval.Program, o Options) *claims {
	const temporal = "temporal formulas are not checked on a trace"
	c := &claims{missing: slices.Concat(p.Unchecked, p.Restrictions(temporal))}
	if o.SkipInvariants {
		for _, formula := range slices.Concat(p.Invariants, p.StateProperties, p.InitialProperties, p.StepProperties) {
			c.skip(formula.Name + ": skipped on request")
		}
	} else {
		c.missing = slices.Concat(c.missing, p.TemporalClaims(temporal), p.SearchClaims())
	}
	if o.SkipInvariants || p.LeaveOutTemporal {
		for _, formula := range p.Temporal {
			c.skip(formula.Property + ": its temporal part was left out on request")
		}
	}
	return c
}

func (c *claims) skip(line string) {
	if !slices.Contains(c.skipped, line) {
		c.skipped = append(c.skipped, line)
	}
}

// assume evaluates the ASSUMEs, and returns an error if one is false.
func (c *claims) assume(p *eval.Program, e *eval.Evaluator) error {
	for _, assumption := range p.Assumptions {
		holds, err := e.Holds(assumption, nil, nil)
		switch {
		case err != nil:
			c.cannotEvaluate(cmp.Or(assumption.Name, "an ASSUME"), err)
		case !holds:
			return fmt.Errorf("%s:%v: %w: correct the constants of the model", assumption.File, assumption.Span.Start, ErrAssumption)
		}
	}
	return nil
}

// cannotEvaluate notes a formula whose evaluation has failed.
func (c *claims) cannotEvaluate(name string, err error) {
	const remedy = "correct it, or check only that the trace fits (SkipInvariants, --skip-invariants)"
	c.missing = append(c.missing, fmt.Sprintf("%s: %v; %s", name, err, remedy))
	c.unevaluated = append(c.unevaluated, name)
	c.cause = cmp.Or(c.cause, err)
}

// evaluated returns the names of some formulas, without repetitions. It omits a
// property of which another part could not be evaluated.
func (c *claims) evaluated(formulas []*eval.Predicate) (names []string) {
	for _, formula := range formulas {
		if !slices.Contains(names, formula.Name) && !slices.Contains(c.unevaluated, formula.Name) {
			names = append(names, formula.Name)
		}
	}
	return names
}

// err returns an *UncheckedError, or nil if nothing is missing.
func (c *claims) err() error {
	if len(c.missing) == 0 {
		return nil
	}
	return &UncheckedError{Claims: c.missing, Err: c.cause}
}
