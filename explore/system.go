package explore

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// System is a protocol with its nodes, clients, fault model and properties.
type System struct {
	// Name names the system in reports and saved schedules.
	Name string
	// Bounds, if not nil, describes the bounds of the system in reports.
	Bounds   fmt.Stringer
	Protocol machine.Protocol
	// Nodes are the nodes, in the order in which they start.
	Nodes   []machine.NodeID
	Network Network
	// Ghost is the initial client model, or NoGhost{} if there is none.
	Ghost Ghost
	// Faults bounds the faults of one run.
	Faults Faults
	// Clocks configures the clocks of a machine.Clocked protocol. It is the
	// zero value for other protocols.
	Clocks Clocks
	// Guard restricts the events, for example to bound the term or to select
	// the nodes whose timers fire. Nil allows all events. It must depend only
	// on the node and the event, and retain neither. It is not called for the
	// initial start of a node. Simulations (package walk) ignore it and the
	// bound on crashes, because a simulated run has a fixed length.
	Guard func(n *Node, e Event) bool
	// Properties are the properties to check.
	Properties []Property
	// Abstraction maps global states to states of the specification, nil if
	// there is none.
	Abstraction *Abstraction
	// Monitor, if not nil, checks each step of simulations, of replays and of
	// exhaustive.CheckMonitor.
	Monitor Monitor
	// Reducible, if not nil, allows exhaustive.Options.Reduce.
	Reducible *Reducible

	tried map[trial]*Step // see Remembering
}

// Faults bounds the faults of one run. The faults of the network depend on its
// kind.
type Faults struct {
	// Crashes is the maximum total number of crashes.
	Crashes int
	// Crashing are the nodes that may crash, nil for all.
	Crashing []machine.NodeID
}

// Ghost is the client model with its history variables: the requests, the
// responses, and whatever else properties need that no node stores. It is
// immutable, and part of the global state.
type Ghost interface {
	// Offers are the requests that clients may make.
	Offers() []Offer
	// Observe returns the client model after a step, or the receiver if nothing
	// changes. It must be a pure function of the receiver and the step.
	Observe(step *Step) Ghost
	// AppendTo appends the canonical encoding to b.
	AppendTo(b []byte) []byte
}

// Offer is a request that a client may make to a node.
type Offer struct {
	Node    machine.NodeID
	Request machine.Request
}

// NoGhost is the client model without requests or history variables.
type NoGhost struct{}

// Offers returns no offers.
func (NoGhost) Offers() []Offer { return nil }

// Observe returns the receiver.
func (g NoGhost) Observe(*Step) Ghost { return g }

// AppendTo appends nothing.
func (NoGhost) AppendTo(b []byte) []byte { return b }

// Kind classifies a property as safety, reachability or liveness.
type Kind uint8

const (
	// Always is a safety property: it holds in every state.
	Always Kind = iota
	// Reachable is a reachability goal: it holds in some state. A goal that is
	// never reached shows that other checks may be vacuous.
	Reachable
	// Eventually is a liveness property: it holds infinitely often in every
	// fair run, so no such run ends or stays forever in states where it is
	// false. Deliveries, timers, disk writes and recovery are fair: they happen
	// if they stay enabled. Requests and faults are not. An Unreliable network
	// keeps every message, so only package walk checks that lost messages are
	// retransmitted.
	Eventually
)

func (k Kind) String() string { return [...]string{"always", "reachable", "eventually"}[k] }

// Property is a property of global states.
type Property struct {
	Name string
	Kind Kind
	// Holds returns nil if the property holds in w, and otherwise the reason.
	// It must not modify w.
	Holds func(w *World) error
}
