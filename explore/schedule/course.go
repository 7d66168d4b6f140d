package schedule

import (
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/tla/value"
)

// Course is a run in progress. Its driver chooses the events; the course checks
// each step: the contract, the properties of the kind Always, and refinement,
// if there is a specification. It ends at the first violation.
type Course struct {
	system *explore.System
	spec   explore.Spec
	run    explore.Run
	state  value.State // of the specification, if there is one

	monitored explore.MonitorState // of the system's Monitor, if there is one
}

// Begin starts a run of system, whose steps spec also checks unless it is nil.
// The violation, if not nil, is in the initial state.
func Begin(system *explore.System, spec explore.Spec) (*Course, *explore.Violation) {
	initial, steps := system.Initial()
	c := &Course{system: system, spec: spec, run: explore.Run{Initial: initial}}
	if system.Abstraction == nil {
		c.spec = nil
	}
	for _, s := range steps {
		if s.Err != nil {
			return c, c.violation(explore.Contract, fmt.Errorf("%v at startup: %w", s, s.Err))
		}
	}
	if property, why := system.Broken(initial); why != nil {
		return c, c.violation(property, why)
	}
	if system.Monitor != nil {
		var why error
		if c.monitored, why = system.Monitor.Start(initial); why != nil {
			return c, c.violation(explore.Rules, why)
		}
	}
	if c.spec != nil {
		c.state = system.Abstraction.State(initial)
		if why := c.spec.Initial(c.state); why != nil {
			return c, c.violation(explore.Refinement, why)
		}
	}
	return c, nil
}

// World returns the last state of the run so far.
func (c *Course) World() *explore.World { return c.run.Last() }

// Run returns the run so far. It does not change when the course continues.
func (c *Course) Run() explore.Run {
	return explore.Run{Initial: c.run.Initial, Transitions: c.run.Transitions[:len(c.run.Transitions):len(c.run.Transitions)]}
}

// Candidates returns the events that may happen next. Machines may refuse some
// of them.
func (c *Course) Candidates() []explore.Event { return c.system.Candidates(c.World()) }

// Do lets an event happen. It fails if the event is not possible or is refused;
// then the run does not change. The violation, if not nil, is that of the step
// or of the state after it.
func (c *Course) Do(e explore.Event) (*explore.Violation, error) {
	t, err := c.system.Do(c.World(), e)
	if err != nil {
		return nil, err
	}
	return c.Take(t), nil
}

// Try lets one of the Candidates happen. It returns false if the machine
// refuses it; then the run does not change. The violation, if not nil, is that
// of the step or of the state after it.
func (c *Course) Try(candidate explore.Event) (v *explore.Violation, happened bool) {
	t, ok := c.system.Try(c.World(), candidate)
	if !ok {
		return nil, false
	}
	return c.Take(t), true
}

// Take lets a transition happen. It must be one of the last state of the run.
func (c *Course) Take(t explore.Transition) *explore.Violation {
	c.run.Transitions = append(c.run.Transitions, t)
	if t.Err != nil {
		return c.violation(explore.Contract, fmt.Errorf("%v: %w", t.Step, t.Err))
	}
	if property, why := c.system.Broken(t.World); why != nil {
		return c.violation(property, why)
	}
	if c.monitored != nil {
		var why error
		if c.monitored, why = c.system.Monitor.Step(c.monitored, t.Step); why != nil {
			return c.violation(explore.Rules, why)
		}
	}
	if c.spec == nil {
		return nil
	}
	before := c.state
	c.state = c.system.Abstraction.State(t.World)
	if why := c.judge(t.Step, before); why != nil {
		return c.violation(explore.Refinement, why)
	}
	return nil
}

// judge asks the specification about a step. A step that the specification does
// not allow is accepted if it leaves the state unchanged and the abstraction
// lets its action do so.
func (c *Course) judge(step *explore.Step, before value.State) error {
	err := c.spec.Step(step.Action, before, c.state)
	if err != nil && before.Record() == c.state.Record() && c.system.Abstraction.MayStutter(step.Action) {
		return nil
	}
	return err
}

func (c *Course) violation(property string, why error) *explore.Violation {
	return &explore.Violation{Property: property, Kind: explore.Always, Why: why, Run: c.Run(), Loop: -1}
}
