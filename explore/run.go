package explore

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
)

// Run is a sequence of transitions that starts in the initial state.
type Run struct {
	Initial     *World
	Transitions []Transition
}

// Last returns the state in which the run ends.
func (r *Run) Last() *World {
	if len(r.Transitions) == 0 {
		return r.Initial
	}
	return r.Transitions[len(r.Transitions)-1].World
}

// The properties that every system has, as Violation.Property names them.
const (
	// Contract is violated by a machine that panics, writes records that its
	// storage rejects, or takes a step without naming an action.
	Contract = "contract"
	// Refinement is violated by a step that the specification does not allow
	// for the step's action.
	Refinement = "refinement"
)

// Violation is a run that shows that a property does not hold.
type Violation struct {
	Property string
	Kind     Kind
	// Why describes the fault in the last state or the last step of the run.
	Why error
	Run Run
	// Loop is the start of the cycle that violates an Eventually property: the
	// run's last state equals the state before Transitions[Loop]. It is -1 if
	// the run ends because no fair event is enabled.
	Loop int
}

func (v *Violation) Error() string {
	return fmt.Sprintf("%s is violated after %d events: %v", v.Property, len(v.Run.Transitions), v.Why)
}

func (v *Violation) Unwrap() error { return v.Why }

// Broken returns the first property of the kind Always that does not hold in w,
// and why.
func (s *System) Broken(w *World) (property string, why error) {
	for i := range s.Properties {
		p := &s.Properties[i]
		if p.Kind != Always {
			continue
		}
		if err := p.Holds(w); err != nil {
			return p.Name, err
		}
	}
	return "", nil
}

// Spec checks steps against a specification.
type Spec interface {
	// Initial returns an error unless s is an initial state of the
	// specification.
	Initial(s value.State) error
	// Step returns an error unless the specification allows the step for this
	// action. It must be safe for concurrent use.
	Step(action machine.Action, before, after value.State) error
}
