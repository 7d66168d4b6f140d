package detectortest

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
)

// Config describes what is explored: a group and its faults.
type Config struct {
	// Nodes is the number of members. They are the nodes 1, 2, 3...
	Nodes int
	// Probing are the members whose timers fire and whose clocks move, nil for
	// all.
	Probing []machine.NodeID
	// Leaving are the members that may leave.
	Leaving []machine.NodeID
	// Crashes limits the number of crashes of all nodes together. Crashing are the
	// nodes that may crash, nil for all.
	Crashes  int
	Crashing []machine.NodeID
	// Apart is how many intervals two clocks may differ, 0 for any number, and
	// Until their last reading.
	Apart, Until int
	Network      explore.Network
}

// interval is the time between two probes in systems that are searched. The
// clocks move by it.
const interval = time.Second

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	nodes := bounds.Nodes(1, c.Nodes)
	var wrong bounds.Problems
	wrong.Within(nodes, "Probing, Leaving or Crashing", slices.Concat(c.Probing, c.Leaving, c.Crashing)...)
	if wrong != nil {
		return nil, fmt.Errorf("detectortest: %w", wrong.Err())
	}
	c.Apart = cmp.Or(c.Apart, c.Until)
	protocol, err := detector.New(detector.Config{Members: nodes, Interval: interval, Suspicion: 1, Tolerance: 1})
	if err != nil {
		return nil, err
	}
	return &explore.System{
		Name: "detector", Bounds: c, Protocol: protocol, Nodes: nodes, Network: c.Network,
		Ghost:       &Ghost{leaving: c.Leaving, interval: interval},
		Faults:      explore.Faults{Crashes: c.Crashes, Crashing: c.Crashing},
		Clocks:      explore.Clocks{Unit: interval, Apart: c.Apart, Until: c.Until},
		Guard:       c.allows,
		Properties:  append(safety(), reachability(&c)...),
		Abstraction: Abstraction(),
	}, nil
}

// allows keeps the timers and clocks of some nodes still, and lets a probe follow
// another one only when time has passed.
func (c *Config) allows(n *explore.Node, e explore.Event) bool {
	if e.Kind != explore.Tick && e.Kind != explore.Fire {
		return true
	}
	if !bounds.Among(c.Probing, n.ID) {
		return false
	}
	if _, ok := e.Timer.(detector.ProbeTimer); ok {
		return n.Clock.Now > proberOf(n).State().Heard
	}
	return true
}

// Simulated returns a system to simulate: members that probe or send heartbeats,
// as the configuration says, and of which some leave.
func Simulated(nodes int, c detector.Config, leaving ...machine.NodeID) (*explore.System, error) {
	c.Members = bounds.Nodes(1, nodes)
	protocol, err := detector.New(c)
	if err != nil {
		return nil, err
	}
	return &explore.System{
		Name: "detector", Protocol: protocol, Nodes: c.Members, Network: explore.Once,
		Ghost:      &Ghost{leaving: leaving, interval: c.Interval, withdraws: c.Heartbeats != nil},
		Faults:     explore.Faults{Crashes: math.MaxInt},
		Clocks:     explore.Clocks{Unit: c.Interval / 4, Apart: math.MaxInt, Until: math.MaxInt},
		Properties: append(append(safety(), situations()...), liveness()...),
	}, nil
}

// String describes the bounds.
func (c Config) String() string {
	t := bounds.Text{bounds.Count(c.Nodes, "member"), bounds.Count(c.Until, "interval")}
	t.Nodes("probes by", c.Probing)
	t.Nodes("departures of", c.Leaving)
	t.Addf(c.Apart > 0 && c.Apart < c.Until, "clocks %d apart", c.Apart)
	return t.Join(bounds.Crashes(c.Crashes, c.Crashing), c.Network.String()+" network")
}
