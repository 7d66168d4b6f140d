package explore

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// System is what is explored.
type System struct {
	// Name names the system in reports and kept schedules.
	Name string
	// Bounds, if not nil, describes the bounds of the system in reports.
	Bounds   fmt.Stringer
	Protocol machine.Protocol
	// Nodes are the nodes, in the order in which they start.
	Nodes   []machine.NodeID
	Network Network
	// Ghost is the ghost of the initial world, NoGhost{} if there is nothing to
	// remember.
	Ghost Ghost
	// Faults bounds the faults of one run.
	Faults Faults
	// Clocks are those of a machine.Clocked protocol, the zero value for other
	// protocols.
	Clocks Clocks
	// Guard limits which events happen; nil allows all. It can limit, for
	// example, how high a term rises, or which nodes' timers fire. It must
	// depend only on the node and the event, and keep neither. It is not asked
	// about the initial start of nodes. Simulations (package walk) ignore it,
	// like the bound on crashes, because a simulated run ends by itself.
	Guard func(n *Node, e Event) bool
	// Properties are what must hold.
	Properties []Property
	// Abstraction maps worlds to states of the specification, nil if there is
	// none.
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
	// Crashes is how many times nodes may crash, in all.
	Crashes int
	// Crashing are the nodes that may crash, nil for all.
	Crashing []machine.NodeID
}

// Ghost is what no node knows: the clients, their requests and answers, and the
// history that properties refer to. It is an immutable value and part of the
// world.
type Ghost interface {
	// Offers are the requests that clients may make.
	Offers() []Offer
	// Observe returns the ghost after a step: the same one if there is nothing
	// to remember. It is a function of the ghost and of the step.
	Observe(step *Step) Ghost
	// AppendTo appends the canonical encoding to b.
	AppendTo(b []byte) []byte
}

// Offer is a request that a client may make to a node.
type Offer struct {
	Node    machine.NodeID
	Request machine.Request
}

// NoGhost remembers nothing and asks for nothing.
type NoGhost struct{}

// Offers returns no offers.
func (NoGhost) Offers() []Offer { return nil }

// Observe returns the ghost as it is.
func (g NoGhost) Observe(*Step) Ghost { return g }

// AppendTo appends nothing.
func (NoGhost) AppendTo(b []byte) []byte { return b }

// Kind says when a property holds.
type Kind uint8

const (
	// Always means in every world.
	Always Kind = iota
	// Reachable means in some world. If no such world is seen, other checks are
	// vacuous.
	Reachable
	// Eventually means that every fair run reaches such a world, again and
	// again: it neither ends nor stays forever in worlds where the property
	// does not hold. Deliveries, timers, persistence and recovery are fair:
	// they happen if they stay possible. Requests and faults are not fair. An
	// Unreliable network keeps every message, so no message is lost forever
	// there. Whether messages are sent again is checked by package walk.
	Eventually
)

func (k Kind) String() string { return [...]string{"always", "reachable", "eventually"}[k] }

// Property is a property of worlds.
type Property struct {
	Name string
	Kind Kind
	// Holds returns nil where the property holds, or else says why not. It does
	// not change the world.
	Holds func(w *World) error
}
