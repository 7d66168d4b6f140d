package explain

import (
	"fmt"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/model"
)

// sentence says why operation i of p cannot be placed; s is cut at its return.
// whole is true if the states follow from all operations of p up to there, and
// false if they follow only from the part.
func sentence(p *engine.Problem, s part, i int32, states *possible, whole bool) string {
	if states == nil {
		return display.NoOrder(p.Describe(i), len(s.ops))
	}
	lead := "when it ran, "
	if !whole {
		lead = fmt.Sprintf("with %s alone, ", display.Those(len(s.ops)))
		if begins := s.begins(p); begins != "" {
			lead += fmt.Sprintf("after %s, ", begins)
		}
	}
	return display.Unplaceable(p.Describe(i), lead+"the "+object(p.Model), states.states, states.accepting)
}

// object returns the name of the object, with the verb that comes before its
// states.
func object(m model.Model) string {
	if keyed, ok := m.(model.Keyed); ok && keyed.Keyed() {
		return "key could only hold"
	}
	if m.Shape() == model.Register {
		return "register could only hold"
	}
	return m.Name() + " could only be"
}
