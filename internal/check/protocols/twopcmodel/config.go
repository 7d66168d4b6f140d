package twopcmodel

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// Config describes what is explored: a cluster, its clients, and the faults.
type Config struct {
	// Name names the system in reports, "twopc" if it is empty.
	Name string
	// Participants is the number of participants. They are the nodes 1, 2, 3...
	Participants int
	// Coordinators is the number of coordinators; 0 means 1. They are node 0,
	// and the nodes after the participants. Clients are divided among them.
	Coordinators int
	// Scopes has one element for each client: the participants of its transaction.
	Scopes [][]machine.NodeID
	// ReadOnly lets clients enlist branches that only read.
	ReadOnly bool
	// Forget lets applications ask their participants to forget branches that
	// have ended.
	Forget bool
	// Repeat lets clients ask to commit again, as often as they like.
	Repeat bool
	// Abort lets clients ask to abort, at any time. The models of the
	// specification do not have this option, but its steps are steps of the
	// specification.
	Abort bool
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

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	c.Name = cmp.Or(c.Name, "twopc")
	protocol, err := twopc.New(twopc.Config{Coordinators: CoordinatorIDs(&c), Participants: ParticipantIDs(&c)})
	if err = cmp.Or(err, c.check()); err != nil {
		return nil, fmt.Errorf("twopctest: %s: %w", c.Name, err)
	}
	s := &explore.System{
		Name:       c.Name,
		Bounds:     c,
		Protocol:   protocol,
		Nodes:      NodeIDs(&c),
		Network:    c.Network,
		Ghost:      newGhost(&c),
		Faults:     explore.Faults{Crashes: c.Crashes, Crashing: c.Crashing},
		Properties: append(safety(), reachability(&c)...),
	}
	if !c.SafetyOnly {
		s.Properties = append(s.Properties, liveness()...)
	}
	if c.specified() {
		s.Abstraction = Abstraction()
	}
	return s, nil
}

func (c *Config) check() error {
	var wrong bounds.Problems
	wrong.Scopes("Scopes", c.Scopes, ParticipantIDs(c))
	wrong.Within(NodeIDs(c), "Crashing", c.Crashing...)
	return wrong.Err()
}

// specified reports whether the specification covers such systems.
func (c *Config) specified() bool {
	return len(CoordinatorIDs(c)) == 1 && c.Network == explore.Unreliable
}

// ParticipantIDs returns the IDs of the participants.
func ParticipantIDs(c *Config) []machine.NodeID { return bounds.Nodes(1, c.Participants) }

// CoordinatorIDs returns the IDs of the coordinators.
func CoordinatorIDs(c *Config) []machine.NodeID {
	return append([]machine.NodeID{0}, bounds.Nodes(machine.NodeID(c.Participants+1), c.Coordinators-1)...)
}

// NodeIDs returns node 0, the participants, and the other coordinators.
func NodeIDs(c *Config) []machine.NodeID {
	coordinators := CoordinatorIDs(c)
	return append(append(coordinators[:1:1], ParticipantIDs(c)...), coordinators[1:]...)
}

// String describes the bounds.
func (c Config) String() string {
	var scopes []string
	for _, scope := range c.Scopes {
		scopes = append(scopes, twopc.NewNodeSet(scope...).String())
	}
	t := bounds.Text{bounds.Count(c.Participants, "participant"), bounds.Count(len(c.Scopes), "transaction") + " of " + strings.Join(scopes, ", ")}
	t.Addf(c.ReadOnly, "read-only branches")
	t.Addf(c.Forget, "forgetting")
	t.Addf(c.Repeat, "clients that retry")
	t.Addf(c.Abort, "clients that abort")
	return t.Join(bounds.Crashes(c.Crashes, c.Crashing), c.Network.String()+" network")
}
