package paxosmodel

import (
	"cmp"
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Config describes what is explored: a cluster, its clients, and the faults.
type Config struct {
	// Name names the system in reports, "paxos" if it is empty.
	Name string
	// Acceptors is the number of acceptors. They are the nodes 1, 2, 3...
	Acceptors int
	// Phase1 and Phase2 are the sizes of quorums; 0 means a majority.
	Phase1, Phase2 int
	// Proposers is the number of proposers. They are the nodes after the
	// acceptors.
	Proposers int
	// Clients is the number of clients. They are divided among the proposers, and
	// each proposes another value.
	Clients int
	// Rounds limits the rounds of ballots, 0 for no limit.
	Rounds uint64
	// Losing are the acceptors that may lose their disk, each once.
	Losing []machine.NodeID
	// Network is what may happen to messages. The specification has only
	// Unreliable networks.
	Network explore.Network
	// Crashes limits the number of crashes of all nodes together. Crashing are
	// the nodes that may crash; nil means all.
	Crashes  int
	Crashing []machine.NodeID
}

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	c.Name = cmp.Or(c.Name, "paxos")
	protocol, err := c.protocol()
	if err = cmp.Or(err, c.check()); err != nil {
		return nil, fmt.Errorf("paxostest: %s: %w", c.Name, err)
	}
	s := &explore.System{
		Name:     c.Name,
		Bounds:   c,
		Protocol: founded{protocol},
		Nodes:    append(c.acceptors(), c.proposers()...),
		Network:  c.Network,
		Ghost:    newGhost(&c),
		Faults:   explore.Faults{Crashes: c.Crashes, Crashing: c.Crashing},
	}
	if c.Rounds > 0 {
		s.Guard = c.guard
	}
	s.Properties = append(safety(protocol.Acceptors()), reachability(&c)...)
	if c.Crashes == 0 && len(c.Losing) == 0 || c.Rounds == 0 {
		s.Properties = append(s.Properties, clientsAreToldProperty())
	}
	if len(c.Losing) > 0 {
		s.Properties = append(s.Properties, silenceEndsProperty())
	}
	if c.Network == explore.Unreliable && c.Rounds > 0 {
		s.Abstraction = c.abstraction()
	}
	return s, nil
}

func (c *Config) check() error {
	var wrong bounds.Problems
	wrong.Require(c.Clients > 0, "there are %d clients, expected 1 or more", c.Clients)
	wrong.Within(c.acceptors(), "Losing", c.Losing...)
	wrong.Within(bounds.Nodes(1, c.Acceptors+c.Proposers), "Crashing", c.Crashing...)
	return wrong.Err()
}

func (c *Config) protocol() (*paxos.Protocol, error) {
	majority := c.Acceptors/2 + 1
	c.Phase1, c.Phase2 = cmp.Or(c.Phase1, majority), cmp.Or(c.Phase2, majority)
	acceptors, err := quorum.Flexible(c.Phase1, c.Phase2, c.acceptors()...)
	if err != nil {
		return nil, err
	}
	return paxos.New(paxos.Config{Acceptors: acceptors, Proposers: c.proposers()})
}

func (c *Config) acceptors() []machine.NodeID { return bounds.Nodes(1, c.Acceptors) }
func (c *Config) proposers() []machine.NodeID {
	return bounds.Nodes(machine.NodeID(c.Acceptors+1), c.Proposers)
}

// guard lets no ballot begin in a round beyond the limit.
func (c *Config) guard(n *explore.Node, e explore.Event) bool {
	p, ok := ProposerOf(n)
	if !ok || p.NextRound() <= c.Rounds {
		return true
	}
	return e.Kind != explore.Fire && (e.Kind != explore.Ask || p.Phase() != paxos.Idle)
}

// founded is a protocol whose acceptors have joined a new cluster before the first
// world.
type founded struct{ *paxos.Protocol }

// Empty returns the storage of a node that has joined.
func (p founded) Empty(id machine.NodeID) machine.Durable {
	if p.Acceptors().Has(id) {
		return newMember(p.Protocol.Empty(id))
	}
	return p.Protocol.Empty(id)
}

// newMember returns empty storage after its acceptor has joined a new cluster.
func newMember(storage machine.Durable) machine.Durable {
	if err := storage.Add(paxos.JoinRecord{New: true}); err != nil {
		panic(err) // empty storage accepts it
	}
	return storage
}

// String describes the bounds.
func (c Config) String() string {
	t := bounds.Text{bounds.Count(c.Acceptors, "acceptor")}
	t.Addf(c.Phase1 != 0 || c.Phase2 != 0, "quorums of %d and %d", c.Phase1, c.Phase2)
	t.Count(c.Proposers, "proposer")
	t.Count(c.Clients, "client")
	t.Count(int(c.Rounds), "round")
	t.Nodes("disk loss at", c.Losing)
	return t.Join(bounds.Crashes(c.Crashes, c.Crashing), c.Network.String()+" network")
}
