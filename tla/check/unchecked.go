package check

import "slices"

// A check passes only if it has covered all that the model asks for, on at least one
// state. This file has the reasons why a check without an error may still not pass.
// Each ends with its remedy.

// NoFairBehavior is the entry of Result.Unchecked that says that a check of
// liveness could not have failed.
const NoFairBehavior = "the temporal properties: no behavior is fair, so each holds vacuously; " +
	"weaken the fairness conditions or the constraints, or leave the properties out (LeaveOutTemporal, --leave-out-temporal)"

const (
	noInitial  = "the model: it has no initial state; correct the initial predicate or the constants"
	noneWithin = "the model: its constraints exclude all initial states; weaken them"
)

// Coverage is what a run without an error has covered. It lets [Spec.Unchecked]
// judge a run of another model checker too.
type Coverage struct {
	// Initial says that there was an initial state, and Within that the
	// constraints allowed one.
	Initial, Within bool
	// Temporal says that the temporal properties were checked.
	Temporal bool
}

// Unchecked describes what the model asks for, and a run has not checked.
func (s *Spec) Unchecked(c Coverage) []string {
	unchecked := slices.Clone(s.Program.Unchecked)
	if !c.Temporal {
		unchecked = append(unchecked, s.TemporalClaims("only safety was checked")...)
	}
	ofConstants := len(s.Assumptions) > 0 || s.Postcondition != nil
	ofStates := s.HasProperties() || s.ClaimsNoDeadlock()
	switch {
	case ofConstants && !ofStates && !c.Initial:
		// Such a model needs no state. The TLA+ Toolbox gives it the initial
		// predicate FALSE.
	case !c.Initial:
		unchecked = append(unchecked, noInitial)
	case !c.Within:
		unchecked = append(unchecked, noneWithin)
	}
	return unchecked
}

// requireAll makes a result without an error Undecided, unless everything was
// checked.
func (r *Result) requireAll(spec *Spec, c Coverage) {
	if r.Verdict != OK {
		r.Unchecked = nil // the verdict does not claim that anything holds
		return
	}
	r.Unchecked = append(spec.Unchecked(c), r.Unchecked...)
	if len(r.Unchecked) > 0 {
		r.Verdict = Undecided
	}
}
