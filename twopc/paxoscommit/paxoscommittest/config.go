package paxoscommittest

import (
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// Config describes what is explored: a cluster, its clients, and the faults. The
// network loses, duplicates and reorders.
type Config struct {
	// Nodes is the number of nodes. They are 1, 2, 3...
	Nodes int
	// Acceptors are some of them, nil for all.
	Acceptors []machine.NodeID
	// Misconfigured has the acceptors of the nodes that were given other ones,
	// in ascending order. If it is not nil, even if it is empty, all nodes run
	// with paxoscommit.Config.Stamp.
	Misconfigured map[machine.NodeID][]machine.NodeID
	// Scopes has one element for each client: the participants of its
	// transaction.
	Scopes [][]machine.NodeID
	// Spread lets clients begin at all nodes in turn, and not only at node 1.
	// The specification has no such systems.
	Spread bool
	// ReadOnly lets branches only read, and Forget lets applications ask to
	// forget. Abort lets clients give up, which the specification does not have.
	ReadOnly, Forget, Abort bool
	// Resolvers are the nodes that each client may ask to resolve, once.
	Resolvers []machine.NodeID
	// Crashes limits the crashes of all nodes together. Crashing are the nodes
	// that may crash, nil for all.
	Crashes  int
	Crashing []machine.NodeID
	// Bounds keep searches small. nil allows everything, and searches do not
	// end then. Simulations ignore them.
	Bounds *Bounds
	// Expected are the required reachability goals, and the properties that
	// must hold eventually. nil means all of both.
	Expected []string
}

// Bounds say which steps are taken.
type Bounds struct {
	// Takers are the nodes that may take over, and MaxRound is the highest round.
	Takers   []machine.NodeID
	MaxRound uint64
	// Abandon lets work timers fire, and Horizon those of acceptors. Overlap lets
	// nodes take inputs while they write.
	Abandon, Horizon, Overlap bool
	// Cut are pairs of a sender and a receiver between which nothing arrives.
	Cut [][2]machine.NodeID
	// Mortal are nodes that never recover.
	Mortal []machine.NodeID
}

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	nodes := bounds.Nodes(1, c.Nodes)
	protocol, err := paxoscommit.New(paxoscommit.Config{Nodes: nodes, Acceptors: c.Acceptors})
	if err != nil {
		return nil, err
	}
	if err := c.check(nodes); err != nil {
		return nil, fmt.Errorf("paxoscommittest: %w", err)
	}
	s := &explore.System{
		Name: "paxoscommit", Bounds: c, Protocol: protocol, Nodes: nodes, Network: explore.Unreliable,
		Ghost:  &Ghost{config: &c, Clients: make([]Client, len(c.Scopes))},
		Faults: explore.Faults{Crashes: c.Crashes, Crashing: c.Crashing},
	}
	goals := situations()
	if c.Misconfigured != nil {
		if s.Protocol, err = c.withStamps(nodes); err != nil {
			return nil, err
		}
	}
	if len(c.Misconfigured) == 0 {
		goals = slices.DeleteFunc(goals, func(p explore.Property) bool { return p.Name == IgnoresOtherAcceptors })
	}
	for _, p := range slices.Concat(properties(protocol), goals) {
		if p.Kind == explore.Always || c.Expected == nil || slices.Contains(c.Expected, p.Name) {
			s.Properties = append(s.Properties, p)
		}
	}
	if c.Bounds != nil {
		s.Guard = c.Bounds.allows
	}
	if !c.Spread {
		s.Abstraction = abstraction(protocol)
	}
	return s, nil
}

func (c *Config) check(nodes []machine.NodeID) error {
	var wrong bounds.Problems
	wrong.Scopes("Scopes", c.Scopes, nodes)
	wrong.Within(nodes, "Crashing", c.Crashing...)
	wrong.Within(nodes, "Resolvers", c.Resolvers...)
	wrong.Within(nodes, "Misconfigured", slices.Sorted(maps.Keys(c.Misconfigured))...)
	if c.Bounds != nil {
		wrong.Within(nodes, "Bounds", slices.Concat(c.Bounds.Takers, c.Bounds.Mortal)...)
	}
	return wrong.Err()
}

// allows is the guard of a system.
func (b *Bounds) allows(n *explore.Node, e explore.Event) bool {
	switch e.Kind {
	case explore.Recover:
		return !slices.Contains(b.Mortal, n.ID)
	case explore.Crash, explore.Persist, explore.Flush:
		return true
	}
	if len(n.Unsynced) > 0 && !b.Overlap {
		return false
	}
	var in machine.Input = e.Request
	switch e.Kind {
	case explore.Deliver:
		return !slices.Contains(b.Cut, [2]machine.NodeID{e.Envelope.From, n.ID})
	case explore.Fire:
		in = machine.Fire{Timer: e.Timer}
	}
	var out machine.Output
	after := n.Innermost().Clone()
	after.Step(in, &out)
	switch {
	case out.Action == paxoscommit.ActionAbandon && e.Kind == explore.Fire:
		return b.Abandon
	case out.Action == paxoscommit.ActionInquire:
		return b.Horizon
	case out.Action == paxoscommit.ActionTakeOver && !slices.Contains(b.Takers, n.ID):
		return false
	}
	return after.(*paxoscommit.Node).Round() <= b.MaxRound
}

// String describes the bounds.
func (c Config) String() string {
	t := bounds.Text{bounds.Count(c.Nodes, "node"), fmt.Sprintf("transactions at %v", c.Scopes)}
	t.Addf(c.Acceptors == nil, "all are acceptors")
	t.Addf(c.Acceptors != nil, "acceptors %v", c.Acceptors)
	for _, id := range slices.Sorted(maps.Keys(c.Misconfigured)) {
		t.Addf(true, "node %d has the acceptors %v", id, c.Misconfigured[id])
	}
	t.Addf(c.ReadOnly, "read-only branches")
	t.Addf(c.Forget, "branches are forgotten")
	t.Addf(c.Abort, "clients abort")
	t.Addf(c.Resolvers != nil, "clients resolve at %v", c.Resolvers)
	t = append(t, bounds.Crashes(c.Crashes, c.Crashing))
	if b := c.Bounds; b != nil {
		t.Addf(b.Mortal != nil, "%v never recover", b.Mortal)
		t.Addf(b.Takers != nil, "%v take over", b.Takers)
		t.Addf(true, "up to round %d", b.MaxRound)
		t.Addf(b.Abandon, "work times out")
		t.Addf(b.Horizon, "acceptors forget")
		t.Addf(!b.Overlap, "no input during a write")
		t.Addf(b.Cut != nil, "links %v are cut", b.Cut)
	}
	return t.Join("unreliable network")
}

// Workload returns a configuration without bounds, for simulations: many
// clients at all nodes, whose transactions overlap. The first nodes are the
// acceptors.
func Workload(clients, nodes, acceptors int) Config {
	c := Config{Nodes: nodes, Spread: true, ReadOnly: true, Forget: true, Crashes: 3, Resolvers: []machine.NodeID{machine.NodeID(nodes)}}
	c.Acceptors = bounds.Nodes(1, acceptors)
	for k := range clients {
		scope := make([]machine.NodeID, min(nodes, 1+k%3))
		for i := range scope {
			scope[i] = machine.NodeID(1 + (k/2+i+1)%nodes)
		}
		c.Scopes = append(c.Scopes, scope)
	}
	return c
}
