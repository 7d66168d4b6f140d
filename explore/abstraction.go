package explore

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
)

// Abstraction is the refinement map from global states to states of the spec.
// It has one part per node, with its inbox, and one for the client model, so
// that drivers can cache the parts. Two global states must have equal parts if
// and only if they map to the same state of the spec.
type Abstraction struct {
	// Spec is the module that the code refines, for messages.
	Spec string
	// Node returns the part of a node and of the messages in flight to it.
	Node func(n *Node, inbox Inbox) value.Value
	// Ghost returns the part of the client model and the crash count.
	Ghost func(g Ghost, crashes int) value.Value
	// Join makes the state from the parts, which are in the order of
	// System.Nodes.
	Join func(nodes []value.Value, ghost value.Value) value.State
	// Variables optionally describes Join, which must then be Join(Variables).
	// It lets a driver check a step once for all states that differ only in
	// parts that the step does not touch.
	Variables []Variable
	// Stutters are the actions that may leave the state unchanged even if the
	// specification has no such step. Refuse always may.
	Stutters []machine.Action
}

// MayStutter reports whether steps of an action may leave the state of the
// specification unchanged, even if the specification has no such step.
func (a *Abstraction) MayStutter(action machine.Action) bool {
	return action == Refuse || slices.Contains(a.Stutters, action)
}

// State returns the state of the specification for w.
func (a *Abstraction) State(w *World) value.State {
	parts := make([]value.Value, len(w.Nodes))
	for i, n := range w.Nodes {
		parts[i] = a.Node(n, w.Inboxes[i])
	}
	return a.Join(parts, a.Ghost(w.Ghost, w.Crashes))
}
