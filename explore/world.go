package explore

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// World is a global state of a system. It is immutable.
type World struct {
	// Nodes are in the order of System.Nodes, as are their Inboxes.
	Nodes   []*Node
	Inboxes []Inbox
	Ghost   Ghost
	// Crashes is the number of crashes so far.
	Crashes int
}

// AppendTo appends the canonical encoding to b.
func (w *World) AppendTo(b []byte) []byte {
	for i, n := range w.Nodes {
		b = appendBytes(b, n)
		b = appendBytes(b, w.Inboxes[i])
	}
	b = appendBytes(b, w.Ghost)
	return binary.AppendUvarint(b, uint64(w.Crashes))
}

// Same reports whether two states of a system have the same encoding. It is
// faster than comparing the encodings, because states share their unchanged
// parts.
func (w *World) Same(other *World) bool {
	same := func(a, b appender) bool { return bytes.Equal(a.AppendTo(nil), b.AppendTo(nil)) }
	for i, n := range w.Nodes {
		if n != other.Nodes[i] && !same(n, other.Nodes[i]) {
			return false
		}
	}
	for i, b := range w.Inboxes {
		there := other.Inboxes[i]
		shared := len(b.list) == len(there.list) && (len(b.list) == 0 || &b.list[0] == &there.list[0])
		if !shared && !same(b, there) {
			return false
		}
	}
	return w.Crashes == other.Crashes && same(w.Ghost, other.Ghost)
}

// Transition is an event that may happen in a state, and the state after it.
type Transition struct {
	*Step
	World *World
}

// Initial returns the state in which all nodes have recovered from empty
// storage, one after the other, and the steps that led there.
func (s *System) Initial() (*World, []*Step) {
	w := &World{Ghost: s.Ghost}
	for _, id := range s.Nodes {
		w.Nodes = append(w.Nodes, &Node{ID: id, Network: s.Network, Durable: s.Protocol.Empty(id), Clock: Clock{Unit: s.Clocks.Unit}})
		w.Inboxes = append(w.Inboxes, Inbox{network: s.Network})
	}
	steps := make([]*Step, 0, len(s.Nodes))
	for i, n := range w.Nodes {
		step := n.Step(s.Protocol, Event{Kind: Recover, Node: n.ID})
		w = s.after(w, i, w.Inboxes[i], step)
		steps = append(steps, step)
	}
	return w, steps
}

// Place returns the index of a node in World.Nodes, or -1.
func (s *System) Place(id machine.NodeID) int { return slices.Index(s.Nodes, id) }

// MayCrash reports whether a node is among those that may crash.
func (s *System) MayCrash(id machine.NodeID) bool {
	return s.Faults.Crashes > 0 && (s.Faults.Crashing == nil || slices.Contains(s.Faults.Crashing, id))
}

// Allows reports whether Guard lets an event happen at a node.
func (s *System) Allows(n *Node, e Event) bool { return s.Guard == nil || s.Guard(n, e) }

// Candidates returns the events that may happen in w. Machines may refuse some
// of them.
func (s *System) Candidates(w *World) []Event {
	var events []Event
	for i, n := range w.Nodes {
		events = n.Candidates(w.Inboxes[i], events)
		if w.Crashes < s.Faults.Crashes && s.MayCrash(n.ID) {
			events = n.Crashes(events)
		}
	}
	if s.Clocks.Unit > 0 {
		readings := w.Readings()
		for i, n := range w.Nodes {
			if s.Clocks.MayTick(readings, i) {
				events = append(events, Event{Kind: Tick, Node: n.ID})
			}
		}
	}
	for _, o := range w.Ghost.Offers() {
		if at := s.Place(o.Node); at >= 0 && w.Nodes[at].Up() {
			events = append(events, Event{Kind: Ask, Node: o.Node, Request: o.Request})
		}
	}
	if s.Guard != nil {
		events = slices.DeleteFunc(events, func(e Event) bool { return !s.Allows(w.Nodes[s.Place(e.Node)], e) })
	}
	return events
}

// Transitions returns the enabled events of w, each with its successor state.
func (s *System) Transitions(w *World) []Transition {
	var all []Transition
	for _, e := range s.Candidates(w) {
		if t, ok := s.Try(w, e); ok {
			all = append(all, t)
		}
	}
	return all
}

// Try applies one of the [System.Candidates] of w. It returns false if the
// machine refuses the event. Unlike Do, it does not check that the event is
// enabled.
func (s *System) Try(w *World, e Event) (Transition, bool) {
	i := s.Place(e.Node)
	inbox := w.Inboxes[i]
	if e.Kind == Deliver || e.Kind == Drop {
		inbox, _ = inbox.Without(e.Envelope)
	}
	step := s.step(w.Nodes[i], e)
	if step == nil {
		// A refused envelope is consumed on networks that consume envelopes.
		if e.Kind != Deliver || s.Network == Unreliable {
			return Transition{}, false
		}
		step = &Step{Event: e, Action: Refuse, Before: w.Nodes[i], After: w.Nodes[i]}
	}
	return Transition{step, s.after(w, i, inbox, step)}, true
}

// Do applies an event to w. It returns an error if the event is not enabled, or
// if the machine refuses it.
func (s *System) Do(w *World, e Event) (Transition, error) {
	name := e.String()
	for _, c := range s.Candidates(w) {
		if c.Kind != e.Kind || c.Node != e.Node || c.String() != name {
			continue
		}
		if t, ok := s.Try(w, c); ok {
			return t, nil
		}
		return Transition{}, fmt.Errorf("%v: node %d refuses it", e, e.Node)
	}
	return Transition{}, fmt.Errorf("%v: not possible here", e)
}

// after returns the world after a step of its i-th node.
func (s *System) after(w *World, i int, inbox Inbox, step *Step) *World {
	next := &World{Nodes: slices.Clone(w.Nodes), Inboxes: slices.Clone(w.Inboxes), Crashes: w.Crashes}
	next.Nodes[i] = step.After
	next.Inboxes[i] = inbox
	for _, e := range step.Sends {
		if to := s.Place(e.To); to >= 0 {
			next.Inboxes[to] = next.Inboxes[to].Add(e)
		}
	}
	if step.Event.Kind == Crash {
		next.Crashes++
	}
	next.Ghost = w.Ghost.Observe(step)
	return next
}
