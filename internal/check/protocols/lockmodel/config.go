package lockmodel

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
)

// Config describes what is explored: clients that want one lock, and their clocks.
type Config struct {
	// Gets has the maximum number of lock requests of each client. A repeated
	// request renews the session.
	Gets []int
	// Using are the clients that may write to the file once, and Unlocking those
	// that may give the lock back.
	Using, Unlocking []machine.NodeID
	// TTL is how many ticks a session lives.
	TTL uint64
	// Length is the length of a tick, in units of the clock that measures it.
	Length int
	// Apart is how many units two clocks may differ, and Until their last reading.
	Apart, Until int
	// Span is how many units a client trusts its session after a command. 0
	// means the longest safe time.
	Span int
	// Crashes is how often the clients other than that of the service may crash.
	// Then they must not be among Unlocking.
	Crashes int
}

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	if c.Span == 0 {
		c.Span = int(c.TTL) * (c.Length - 2*c.Apart)
	}
	var wrong bounds.Problems
	nodes := bounds.Nodes(ServiceNode, len(c.Gets))
	wrong.Require(len(c.Gets) > 0, "there are no clients")
	wrong.Require(c.TTL > 0 && c.Until > 0 && c.Apart >= 0, "TTL is %d, Until %d and Apart %d, expected at least 1, 1 and 0", c.TTL, c.Until, c.Apart)
	wrong.Require(c.Span > 0, "clocks differ by %d units, expected less than half a tick, which has %d", c.Apart, c.Length)
	wrong.Within(nodes, "Using", c.Using...)
	wrong.Within(nodes, "Unlocking", c.Unlocking...)
	wrong.Require(!CrashesAndUnlocks(&c), "clients both crash and unlock, which the model does not cover: it keeps a session across a restart, unlike a real client")
	if wrong != nil {
		return nil, fmt.Errorf("locktest: %w", wrong.Err())
	}
	return &explore.System{
		Name: "lock", Bounds: c, Protocol: Protocol{&c}, Nodes: nodes, Network: explore.Ordered,
		Ghost:       newGhost(&c),
		Faults:      explore.Faults{Crashes: c.Crashes, Crashing: slices.Clone(nodes[1:])},
		Clocks:      explore.Clocks{Unit: Unit, Apart: c.Apart, Until: c.Until},
		Properties:  append(safety(&c), reachability(&c)...),
		Abstraction: abstraction(&c),
	}, nil
}

// CrashesAndUnlocks reports whether a client may both crash and unlock. After a
// restart it could mistake a response to its earlier incarnation for a new one.
func CrashesAndUnlocks(c *Config) bool {
	return c.Crashes > 0 && slices.ContainsFunc(c.Unlocking, func(id machine.NodeID) bool { return id != ServiceNode })
}

// String describes the bounds.
func (c Config) String() string {
	t := bounds.Text{fmt.Sprintf("%s with %v lock requests", bounds.Count(len(c.Gets), "client"), c.Gets)}
	t.Nodes("writes by", c.Using)
	t.Nodes("unlocks by", c.Unlocking)
	t.Addf(true, "sessions of %s, ticks of %d, clocks to %d and %d apart", bounds.Count(int(c.TTL), "tick"), c.Length, c.Until, c.Apart)
	return t.Join(bounds.Crashes(c.Crashes, bounds.Nodes(ServiceNode+1, len(c.Gets)-1)), "ordered network")
}
