package trace

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/eval"
)

// invariants rules out the states that violate an invariant of the model. A
// trace is therefore rejected only if every behavior that fits it has such a
// state.
type invariants struct {
	evaluator *eval.Evaluator // its own, since it runs while others generate states
	variables []string
	checked   []*eval.Predicate
	unchecked []string
	furthest  *violation // the first one with the most events before it
}

// violation is a state in which an invariant is false.
type violation struct {
	invariant *eval.Predicate
	state     eval.State
	events    int
	place     string
}

func newInvariants(p *eval.Program, host eval.Host, o Options) *invariants {
	v := &invariants{evaluator: p.Evaluator(host), variables: p.Variables}
	for _, invariant := range slices.Concat(p.Invariants, p.StateProperties) {
		if o.SkipInvariants {
			v.skip(invariant.Name, "skipped on request")
		} else {
			v.checked = append(v.checked, invariant)
		}
	}
	const other = "not an invariant"
	for _, property := range slices.Concat(p.InitialProperties, p.StepProperties) {
		v.skip(property.Name, other)
	}
	for _, formula := range p.Temporal {
		v.skip(formula.Property, other)
	}
	return v
}

func (v *invariants) skip(name, why string) {
	if line := name + ": " + why; !slices.Contains(v.unchecked, line) {
		v.unchecked = append(v.unchecked, line)
	}
}

// violated returns an invariant that is false in a state, or nil. One that
// cannot be evaluated, for example over an infinite set, becomes unchecked.
func (v *invariants) violated(s eval.State) *eval.Predicate {
	for i, invariant := range v.checked {
		holds, err := v.evaluator.Holds(invariant, s, nil)
		if err != nil {
			v.skip(invariant.Name, err.Error())
			v.checked = slices.Delete(v.checked, i, i+1)
			return v.violated(s)
		}
		if !holds {
			return invariant
		}
	}
	return nil
}

// allow reports whether the invariants hold in a state that follows a number of
// events. place describes the step that led to it.
func (v *invariants) allow(s eval.State, events int, place func() string) bool {
	invariant := v.violated(s)
	if invariant != nil && (v.furthest == nil || events > v.furthest.events) {
		v.furthest = &violation{invariant, slices.Clone(s), events, place()}
	}
	return invariant == nil
}

// explain describes the furthest violation.
func (v *invariants) explain() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s violates the invariant %s", v.furthest.place, v.furthest.invariant.Name)
	if file, span, found := v.evaluator.FalseConjunct(v.furthest.invariant, v.furthest.state); found {
		fmt.Fprintf(&b, " at %s:%d:%d", file, span.Start.Line, span.Start.Col)
	}
	for i, value := range v.furthest.state {
		fmt.Fprintf(&b, "\n  /\\ %s = %v", v.variables[i], value)
	}
	return b.String()
}

// blame makes the furthest violation the cause of a failure.
func (v *invariants) blame(f *Failure) *Failure {
	f.Invariant, f.violation = v.furthest.invariant.Name, v.explain()
	return f
}

// note returns a paragraph on the behaviors that were ruled out, or "".
func (v *invariants) note() string {
	if v.furthest == nil {
		return ""
	}
	return "\nBehaviors that violate an invariant were ruled out. In the longest, " + v.explain()
}

// report adds to a result what was checked, and what was not.
func (v *invariants) report(r *Result) {
	for _, invariant := range v.checked {
		r.Invariants = append(r.Invariants, invariant.Name)
	}
	r.Invariants, r.Unchecked = slices.Compact(r.Invariants), v.unchecked
	if f := r.Failure; f != nil && f.Invariant == "" {
		f.violation = v.note()
	}
}
