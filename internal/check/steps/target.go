package steps

import (
	"errors"
	"fmt"
	"math/bits"

	"github.com/tenet-go/tenet/explore"
)

// Target has the fields of fuzztest.Target.
type Target struct {
	System                     func(choose func(n int) int) (*explore.System, error)
	Leads                      func(*explore.Node) bool
	ElectionTimer, LeaderTimer string
	State                      func(*explore.World) uint64
}

// Run runs an input, and reports the states of the run to Go's fuzzer. It returns nil
// if all properties hold. An error means that the target is wrong.
func (t Target) Run(in Input) (*Failure, error) {
	system, err := t.build(in.Choices)
	if err != nil {
		return nil, err
	}
	v := t.play(system, in.Steps, newObserver(system, t.State)).violation
	if v == nil {
		return nil, nil
	}
	return &Failure{System: system, Violation: v, target: t, steps: in.Steps}, nil
}

// build returns the system that the choices select.
func (t Target) build(choices uint32) (*explore.System, error) {
	if t.System == nil {
		return nil, errors.New("the target has no System")
	}
	if (t.Leads == nil) != (t.ElectionTimer == "") {
		return nil, errors.New("the target has only one of Leads and ElectionTimer: set both or neither")
	}
	var misuse error
	left := 32
	system, err := t.System(func(n int) (choice int) {
		switch width := bits.Len(uint(n - 1)); {
		case n < 1 || n > 256:
			misuse = fmt.Errorf("it calls choose(%d), expected 1 to 256", n)
		case width > left:
			misuse = errors.New("its choices need more than 32 bits: make fewer")
		default:
			choice = int(choices%(1<<width)) % n
			choices, left = choices>>width, left-width
		}
		return choice
	})
	if err = errors.Join(misuse, err); err != nil {
		return nil, fmt.Errorf("the target's System: %w", err)
	}
	if system == nil || len(system.Nodes) == 0 {
		return nil, errors.New("the target's System returns no nodes")
	}
	return system, nil
}

// play takes the steps until one violates a property.
func (t Target) play(system *explore.System, steps []Step, o *observer) *run {
	r := begin(t, system, o)
	for _, s := range steps {
		if r.over() {
			break
		}
		before := r.world()
		kinds[s.Kind].do(r, s)
		if r.violation == nil && r.world() != before {
			o.state(r.world())
		}
	}
	return r
}
