package steps

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/feedback"
	"github.com/tenet-go/tenet/machine"
)

// observer reports the features of a run to Go's fuzzer: reachability goals, abstract
// states, and pairs of consecutive actions of a node.
type observer struct {
	feedback  feedback.Run
	abstract  func(*explore.World) uint64
	unreached []explore.Property
	// last has the hash of each node's last action.
	last []uint64
	// refused, if not nil, is called for each request that a node refuses.
	refused func(*explore.Node, machine.Op)
}

func newObserver(system *explore.System, abstract func(*explore.World) uint64) *observer {
	goals := slices.DeleteFunc(slices.Clone(system.Properties), func(p explore.Property) bool { return p.Kind != explore.Reachable })
	return &observer{abstract: abstract, unreached: goals, last: make([]uint64, len(system.Nodes))}
}

// event is called after each event.
func (o *observer) event(place int, step *explore.Step) {
	action := feedback.Text(string(step.Action))
	o.feedback.Report(feedback.Combine(o.last[place], action))
	o.last[place] = action
}

// refusal is called for each event that a node refuses.
func (o *observer) refusal(n *explore.Node, e explore.Event) {
	if o.refused != nil && e.Kind == explore.Ask {
		o.refused(n, e.Request.Op)
	}
}

// state is called after each step.
func (o *observer) state(w *explore.World) {
	if o.abstract != nil {
		o.feedback.Report(o.abstract(w))
	}
	unreached := o.unreached[:0]
	for _, goal := range o.unreached {
		if goal.Holds(w) == nil {
			o.feedback.Report(feedback.Text(goal.Name))
		} else {
			unreached = append(unreached, goal)
		}
	}
	o.unreached = unreached
}
