package trace

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/eval"
)

// invariants rules out the states and steps that violate an invariant or a safety
// property of the model. A trace is therefore rejected only if every behavior
// that fits it has such a state or step.
type invariants struct {
	evaluator *eval.Evaluator // its own, since it runs while others generate states
	variables []string
	claims    *claims

	always    []*eval.Predicate // of each state
	initially []*eval.Predicate // of the first state
	steps     []*eval.Predicate
	furthest  *violation // the first one with the most events before it
}

// violation is a state in which a formula is false, or a step to that state.
type violation struct {
	formula *eval.Predicate
	kind    string // "invariant" or "property"
	state   eval.State
	events  int
	place   string
}

const (
	kindInvariant = "invariant"
	kindProperty  = "property"
)

// newInvariants returns an error if an ASSUME is false.
func newInvariants(p *eval.Program, host eval.Host, o Options) (*invariants, error) {
	v := &invariants{evaluator: p.Evaluator(host), variables: p.Variables, claims: newClaims(p, o)}
	if o.SkipInvariants {
		return v, nil
	}
	v.always = slices.Concat(p.Invariants, p.StateProperties)
	v.initially = slices.Clone(p.InitialProperties)
	v.steps = slices.Clone(p.StepProperties)
	return v, v.claims.assume(p, v.evaluator)
}

// violated returns a formula that is false of the state s, or of the step from s to
// t, or nil. One that cannot be evaluated is dropped, and the trace can then fail
// but not pass.
func (v *invariants) violated(formulas *[]*eval.Predicate, s, t eval.State) *eval.Predicate {
	for i, formula := range *formulas {
		holds, err := v.evaluator.Holds(formula, s, t)
		if err != nil {
			v.claims.cannotEvaluate(formula.Name, err)
			*formulas = slices.Delete(*formulas, i, i+1)
			return v.violated(formulas, s, t)
		}
		if !holds {
			return formula
		}
	}
	return nil
}

// allow reports whether the invariants hold in a state that follows a number of
// events. place describes the step that led to it.
func (v *invariants) allow(s eval.State, events int, place func() string) bool {
	return v.noViolation(v.violated(&v.always, s, nil), kindInvariant, s, events, place)
}

// allowInitial is allow for the properties of the first state.
func (v *invariants) allowInitial(s eval.State, events int, place func() string) bool {
	return v.noViolation(v.violated(&v.initially, s, nil), kindProperty, s, events, place)
}

// allowStep is allow for the properties [][A]_v and the step from s to t.
func (v *invariants) allowStep(s, t eval.State, events int, place func() string) bool {
	return v.noViolation(v.violated(&v.steps, s, t), kindProperty, t, events, place)
}

// noViolation reports whether the violated formula is nil. If not, it notes the
// violation.
func (v *invariants) noViolation(violated *eval.Predicate, kind string, s eval.State, events int, place func() string) bool {
	if violated != nil && (v.furthest == nil || events > v.furthest.events) {
		v.furthest = &violation{violated, kind, slices.Clone(s), events, place()}
	}
	return violated == nil
}

// subject names the violated formula.
func (x *violation) subject() string { return "the " + x.kind + " " + x.formula.Name }

// explain describes the furthest violation.
func (v *invariants) explain() string {
	x := v.furthest
	var b strings.Builder
	fmt.Fprintf(&b, "%s violates %s", x.place, x.subject())
	if x.kind == kindProperty {
		fmt.Fprintf(&b, " at %s:%v", x.formula.File, x.formula.Span.Start)
	} else if file, span, found := v.evaluator.FalseConjunct(x.formula, x.state); found {
		fmt.Fprintf(&b, " at %s:%v", file, span.Start)
	}
	for i, value := range x.state {
		fmt.Fprintf(&b, "\n  /\\ %s = %v", v.variables[i], value)
	}
	return b.String()
}

// blame makes the furthest violation the cause of a failure.
func (v *invariants) blame(f *Failure) *Failure {
	f.Invariant, f.violation = v.furthest.formula.Name, v.explain()
	return f
}

// note returns a paragraph on the behaviors that were ruled out, or "".
func (v *invariants) note() string {
	if v.furthest == nil {
		return ""
	}
	return "\nBehaviors that violate an invariant or a property were ruled out. In the longest, " + v.explain()
}

// report adds to a result what was checked, and what was not. It returns an error
// if the trace has no failure, but cannot pass either.
func (v *invariants) report(r *Result) error {
	r.Invariants = v.claims.evaluated(v.always)
	r.Properties = v.claims.evaluated(slices.Concat(v.initially, v.steps))
	r.Unchecked = slices.Concat(v.claims.missing, v.claims.skipped)
	if r.Failure == nil {
		return v.claims.err()
	}
	if r.Failure.Invariant == "" {
		r.Failure.violation = v.note()
	}
	return nil
}
