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
	// Contract is broken by a machine that panics, writes records that its
	// storage refuses, or names no action.
	Contract = "contract"
	// Refinement is broken by a step that the specification does not allow for
	// its action.
	Refinement = "refinement"
)

// Violation is a run that shows that a property does not hold.
type Violation struct {
	Property string
	Kind     Kind
	// Why says what is wrong in the last state or with the last step of the
	// run.
	Why error
	Run Run
	// Loop says, for Eventually, where the run begins to repeat: its last state
	// is the one before Transitions[Loop]. It is -1 if the run ends because no
	// fair event is possible.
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
	// Initial returns nil if s is an initial state of the specification, or
	// else says why not.
	Initial(s value.State) error
	// Step returns nil if the step is one of that action, or else says why not.
	// It may be called by several goroutines at once.
	Step(action machine.Action, before, after value.State) error
}
