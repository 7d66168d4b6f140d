package trace

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/tla/eval"
)

// node is a state that an order of some events leads to.
type node struct {
	state  eval.State
	hash   uint64 // of state
	parent *node
	event  *recorded // nil for an initial state and for a hidden step
	action string
	events int    // on the path to the node
	hidden int    // steps since the last event
	cut    uint64 // fingerprint of the cut

	// The choices of the search, while the node is on its path.
	pending  []*node   // successors that have not been visited
	tried    *recorded // the last event whose successors were generated
	expanded bool      // all successors have been generated
}

func (n *node) behavior() []Step {
	var path []*node
	for ; n != nil; n = n.parent {
		path = append(path, n)
	}
	slices.Reverse(path)
	steps, places := make([]Step, len(path)), map[int][]int{} // of each process's events
	for i, n := range path {
		step := &steps[i]
		step.Action, step.State = n.action, n.state
		if e := n.event; e != nil {
			step.File, step.Line, step.Process, step.Args = e.process.file, e.line, e.process.name, e.args
			for _, d := range e.after {
				if d.count > 0 && d.process != e.process.index {
					step.After = append(step.After, places[d.process][d.count-1])
				}
			}
			places[e.process.index] = append(places[e.process.index], i)
		}
	}
	return steps
}

// place describes the step that led to the node.
func (n *node) place() string {
	switch {
	case n.parent == nil:
		return "the initial state"
	case n.event == nil:
		return "the hidden step " + n.action
	}
	return fmt.Sprintf("%s:%d: %s", n.event.process.file, n.event.line, n.event)
}
