// Package benortest defines the models and properties of package benor, for
// Tenet's own tests.
//
// Deprecated: This package exists only to test Tenet itself. To run its checks,
// use the command tenet verify benor.
package benortest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/benor"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/machine"
)

// Config has the bounds of a system, as the constants of spec/benor/BenOr.tla.
type Config struct {
	Nodes int
	// No and Yes are the nodes at which each value may be proposed.
	No, Yes []machine.NodeID
	// Rounds is the last round whose votes are delivered, or 0 for no limit.
	Rounds int
	// Serial delivers nothing to a node while it writes. Ring delivers only a
	// node's own votes and those of the next node. Both need Rounds.
	Serial, Ring bool
	Crashes      int
	Network      explore.Network
}

func (c Config) String() string {
	t := bounds.Text{bounds.Count(c.Nodes, "node")}
	t.Nodes("no at", c.No)
	t.Nodes("yes at", c.Yes)
	t.Count(c.Rounds, "round")
	t.Addf(c.Serial, "no deliveries during writes")
	t.Addf(c.Ring, "links in a ring")
	return t.Join(bounds.Crashes(c.Crashes, nil), c.Network.String()+" network")
}

// The names of the properties.
const (
	agreement = "agreement"
	validity  = "validity"
	durable   = "sent votes are durable"
	progress  = "only coins delay a decision"
)

// System returns the system to explore.
func System(c Config) (*explore.System, error) {
	nodes := bounds.Nodes(1, c.Nodes)
	protocol, err := benor.New(benor.Config{Nodes: nodes})
	if err != nil {
		return nil, err
	}
	s := &explore.System{
		Name: "benor", Bounds: c, Protocol: protocol, Nodes: nodes, Network: c.Network,
		Ghost: &ghost{config: &c, clients: make([]client, c.Nodes)}, Faults: explore.Faults{Crashes: c.Crashes},
		Properties: []explore.Property{
			props.Always(agreement, (*world).agreement), props.Always(validity, (*world).validity), props.Always(durable, (*world).durable),
		},
	}
	if !c.Ring { // there, a node may never receive a majority's votes
		s.Properties = append(s.Properties, props.Eventually(progress, (*world).progress))
	}
	s.Properties = append(s.Properties, c.goals()...)
	if c.Rounds > 0 {
		s.Guard = c.guard
	}
	if c.Rounds > 0 && c.Network == explore.Unreliable {
		s.Abstraction = abstraction()
	}
	return s, nil
}

func (c *Config) guard(n *explore.Node, e explore.Event) bool {
	if e.Kind != explore.Deliver {
		return true
	}
	from := e.Envelope.From
	return !c.beyond(e.Envelope.Message.(benor.Vote)) && (!c.Serial || len(n.Unsynced) == 0) &&
		(!c.Ring || from == n.ID || int(from) == int(n.ID)%c.Nodes+1)
}

func (c *Config) beyond(v benor.Vote) bool { return c.Rounds > 0 && v.Round > uint64(c.Rounds) }

func (c *Config) goals() []explore.Property {
	decides := func(v benor.Value) explore.Property {
		return props.GoalOf(fmt.Sprint(v, " is decided"), func(w *world) bool { return w.learned().has(v) })
	}
	switch {
	case len(c.No) == 0:
		return []explore.Property{decides(benor.Yes)}
	case len(c.Yes) == 0:
		return []explore.Property{decides(benor.No)}
	}
	goals := []explore.Property{decides(benor.No), decides(benor.Yes)}
	if c.Nodes > 1 && (len(c.No) > 1 || !slices.Equal(c.No, c.Yes)) {
		goals = append(goals, props.Goal("a coin is needed", props.SomeMachine((*benor.Node).NeedsCoin)))
	}
	return goals
}

// world is a global state.
type world struct{ *explore.World }

func (w *world) ghost() *ghost { return w.Ghost.(*ghost) }

func (w *world) learned() (all values) {
	for _, c := range w.ghost().clients {
		all |= c.learned
	}
	return all
}

func (w *world) agreement() error {
	if w.learned().has(benor.No) && w.learned().has(benor.Yes) {
		return props.Failure("both no and yes were decided")
	}
	return nil
}

func (w *world) validity() error {
	if w.learned()&^w.ghost().proposed != 0 {
		return props.Failure("a value was decided that no client proposed")
	}
	return nil
}

func (w *world) durable() error { return props.Failure(w.ghost().hasty) }

// progress holds if each node that has voted has decided, waits for a coin, or
// has left the bounds. Coins are requests, which need not ever be made.
func (w *world) progress() error {
	for i, c := range w.ghost().clients {
		if v := stored(w.Nodes[i]); v.Round > 0 && c.learned == 0 && !c.needsCoin && !w.ghost().config.beyond(v) {
			return fmt.Errorf("node %d is stuck at %q", i+1, v)
		}
	}
	return nil
}

func stored(n *explore.Node) benor.Vote { return n.Durable.(*benor.Storage).Vote() }

// Machine returns the machine of a node, or a zero machine if it is down.
func Machine(n *explore.Node) *benor.Node {
	if !n.Up() {
		return &benor.Node{}
	}
	return n.Innermost().(*benor.Node)
}
