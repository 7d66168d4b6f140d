package countertest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
)

// Config describes what is explored: nodes, what clients ask them, and the
// faults.
type Config struct {
	// Name names the system in reports, "counter" if it is empty.
	Name string
	// Nodes is the number of nodes: 1, 2, 3...
	Nodes int
	// Bounded makes a counter that is never below zero.
	Bounded bool
	// Clients ask one thing each. Clients of the same node ask in their order, and
	// do not wait for each other's answers.
	Clients []Client
	// Links says who gossips to whom, nil for everybody to everybody. A node
	// learns from those to which it gossips.
	Links []Link
	// Network is what may happen to messages. The specification has only
	// Unreliable networks.
	Network explore.Network
	// Crashes limits the number of crashes of all nodes together. Crashing are
	// the nodes that may crash; nil means all.
	Crashes  int
	Crashing []machine.NodeID
	// SafetyOnly leaves out the properties of the kind Eventually, which need
	// more memory than others.
	SafetyOnly bool
}

// Client asks one node for one thing: a counter.Add, counter.Give or
// counter.Retire.
type Client struct {
	Node machine.NodeID
	Op   machine.Op
}

// Link is a node and one to which it gossips.
type Link struct{ From, To machine.NodeID }

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	c.Name = cmp.Or(c.Name, "counter")
	protocol, err := counter.NewProtocol(counter.Config{Nodes: bounds.Nodes(1, c.Nodes), Bounded: c.Bounded})
	if err = cmp.Or(err, c.check()); err != nil {
		return nil, fmt.Errorf("countertest: %s: %w", c.Name, err)
	}
	s := &explore.System{
		Name:       c.Name,
		Bounds:     c,
		Protocol:   protocol,
		Nodes:      bounds.Nodes(1, c.Nodes),
		Network:    c.Network,
		Ghost:      newGhost(&c),
		Faults:     explore.Faults{Crashes: c.Crashes, Crashing: c.Crashing},
		Properties: append(safety(), reachability(&c)...),
	}
	if c.Links != nil {
		s.Guard = c.allows
	}
	if !c.SafetyOnly {
		s.Properties = append(s.Properties, liveness()...)
	}
	if c.Network == explore.Unreliable {
		s.Abstraction = Abstraction()
	}
	return s, nil
}

func (c *Config) check() error {
	var wrong bounds.Problems
	nodes := bounds.Nodes(1, c.Nodes)
	wrong.Require(len(c.Clients) > 0, "there are no clients")
	for _, client := range c.Clients {
		wrong.Within(nodes, "Clients", client.Node)
	}
	wrong.Within(nodes, "Crashing", c.Crashing...)
	return wrong.Err()
}

// allows is the guard of systems in which not everybody gossips to everybody.
func (c *Config) allows(n *explore.Node, e explore.Event) bool {
	timer, gossips := e.Timer.(counter.GossipTimer)
	return e.Kind != explore.Fire || !gossips || slices.Contains(c.Links, Link{n.ID, timer.Peer})
}

// String describes the bounds.
func (c Config) String() string {
	t := bounds.Text{bounds.Count(c.Nodes, "node")}
	t.Addf(c.Bounded, "bounded")
	for _, client := range c.Clients {
		t.Addf(true, "%v at %d", client.Op, client.Node)
	}
	t.Addf(c.Links != nil, "gossip links %v", c.Links)
	return t.Join(bounds.Crashes(c.Crashes, c.Crashing), c.Network.String()+" network")
}
