package explore

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// EventKind is what happens in an event.
type EventKind uint8

// The kinds of events.
const (
	Deliver EventKind = iota // an envelope arrives
	Drop                     // an envelope is lost; only on networks that do not keep envelopes
	Fire                     // a pending timer ends
	Flush                    // a burst of inputs ends
	Ask                      // a client makes a request
	Persist                  // the oldest batch in flight becomes durable, and is acknowledged
	Crash                    // a node crashes
	Recover                  // a crashed node recovers
	Tick                     // a node's clock moves on by System.Clocks.Unit
)

var eventKinds = [...]string{"deliver", "drop", "fire", "flush", "ask", "persist", "crash", "recover", "tick"}

func (k EventKind) String() string { return eventKinds[k] }

// Fair reports whether events of this kind must happen if they stay possible.
// Faults and requests need not happen.
func (k EventKind) Fair() bool { return k != Drop && k != Ask && k != Crash }

// Event is something that can happen in a state, such as a delivery or a crash.
type Event struct {
	Kind EventKind
	// Node is the node at which the event happens.
	Node machine.NodeID
	// Envelope is the message to Node that is delivered or dropped.
	Envelope Envelope
	// Timer is the timer that fires.
	Timer machine.Timer
	// Request is the client request of an Ask event.
	Request machine.Request
	// Kept is how many of the records in flight survive a crash.
	Kept int
}

// String names the event. Different events of a state have different names.
func (e Event) String() string {
	switch e.Kind {
	case Deliver, Drop:
		return fmt.Sprintf("%v %v at %d from %d", e.Kind, e.Envelope.Message, e.Node, e.Envelope.From)
	case Fire:
		return fmt.Sprintf("fire %v at %d", e.Timer, e.Node)
	case Ask:
		return fmt.Sprintf("ask %v at %d, request %d", e.Request.Op, e.Node, e.Request.ID)
	case Crash:
		return fmt.Sprintf("crash %d, keeping %d records in flight", e.Node, e.Kept)
	case Flush, Persist, Recover, Tick:
	}
	return fmt.Sprintf("%v %d", e.Kind, e.Node)
}

// input returns what the machine is given, or nil for events that no machine sees.
func (e Event) input(n *Node) machine.Input {
	if n.Clock.Unit > 0 {
		return machine.At{Now: n.Clock.Now, Input: e.bare(n)}
	}
	return e.bare(n)
}

// bare returns the input without the reading of a clock.
func (e Event) bare(n *Node) machine.Input {
	switch e.Kind {
	case Deliver:
		return machine.Receive{From: e.Envelope.From, Message: e.Envelope.Message}
	case Fire:
		return machine.Fire{Timer: e.Timer}
	case Flush:
		return machine.Flush{}
	case Ask:
		return e.Request
	case Persist:
		return machine.Persisted{Seq: n.Unsynced[0].Seq}
	case Drop, Crash, Recover, Tick:
	}
	return nil
}

// Refuse is the action of a step that only consumes an input that the machine
// refused: a timer, or an envelope on a network that delivers it only once. The
// state of the specification does not change.
const Refuse machine.Action = "Refuse"

// Step is an event that happened, and its effects.
type Step struct {
	Event Event
	// Action is the rule that fired: the machine's own, or Crash, Drop, Tick or
	// Refuse.
	Action machine.Action
	// Before and After are the node before and after the step.
	Before, After *Node
	// Records were handed to the disk in this step.
	Records []machine.Record
	// Sends, Replies and Applies are the effects that the node released in this
	// step. They exclude effects that still wait for the disk.
	Sends   []Envelope
	Replies []machine.Reply
	Applies []machine.Apply
	// Timers were set or stopped, in this order. A timer that was pending may
	// be set again.
	Timers []machine.TimerChange
	// Err reports that the machine violated its contract: it panicked, or its
	// storage rejected its records.
	Err error
}

func (s *Step) String() string {
	return fmt.Sprintf("%s: %v", s.Action, s.Event)
}
