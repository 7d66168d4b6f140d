package causaltest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// Config describes what is explored: nodes, what sessions ask them, and the faults.
type Config struct {
	// Name names the system in reports, "causal" if it is empty.
	Name string
	// Nodes is the number of nodes: 1, 2, 3...
	Nodes int
	// Ops are what clients ask. Each session asks its own one after the other.
	Ops []Op
	// PerMessage is how many updates a message has at most, 0 for 1. LogSize is how
	// many the log has, and HoldSize how many messages a node holds. All are at most
	// 10.
	PerMessage, LogSize, HoldSize int
	// Links say whose messages arrive where, and Gossips who sends digests to whom.
	// nil is everybody to everybody.
	Links, Gossips []Link
	// Suspected are the peers for which the timers of transfers may fire.
	Suspected []machine.NodeID
	// Watched says which node may stop pushing to which silent peer. If there
	// are any, all nodes run with causal.Config.SkipSilent.
	Watched []Link
	// Crashes limits the number of crashes of all nodes together. Crashing are the
	// nodes that may crash, nil for all. Dead nodes do not recover.
	Crashes        int
	Crashing, Dead []machine.NodeID
	// SafetyOnly leaves out the properties of the kind Eventually.
	SafetyOnly bool
	// Reaches names the required reachability goals.
	Reaches []string
}

// Op is what a session asks a node. Sessions and keys count from 1. The value of a
// write is its place in Config.Ops, from 1.
type Op struct {
	Session int
	Node    machine.NodeID
	Kind    Kind
	Key     int
}

// Kind is what an Op does.
type Kind string

// The kinds. Put replaces all values that the node shows. Update and Delete replace
// those that the session has read last.
const (
	Read   Kind = "read"
	Put    Kind = "put"
	Update Kind = "update"
	Delete Kind = "delete"
)

// Link is two nodes, in one direction.
type Link struct{ From, To machine.NodeID }

const (
	// updateBytes is the size of the largest update. Up to mostUpdates, one more of
	// the smallest does not fit where so many of the largest do.
	updateBytes = causal.Overhead + 8
	mostUpdates = 10
	mostKeys    = 9
	mostOps     = 100_000
)

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	c.Name, c.PerMessage = cmp.Or(c.Name, "causal"), cmp.Or(c.PerMessage, 1)
	protocol, err := causal.NewProtocol(c.settings())
	if err = errors.Join(err, c.check()); err != nil {
		return nil, fmt.Errorf("causaltest: %s: %w", c.Name, err)
	}
	s := &explore.System{
		Name: c.Name, Bounds: c, Protocol: protocol, Nodes: c.nodes(), Network: explore.Unreliable, Ghost: newGhost(&c),
		Faults: explore.Faults{Crashes: c.Crashes, Crashing: c.Crashing}, Guard: c.allows,
		Properties: append(safety(), props.Goals(situations, c.Reaches)...), Abstraction: Abstraction(c.Nodes),
	}
	if !c.SafetyOnly {
		s.Properties = append(s.Properties, explore.Property{Name: Converges, Kind: explore.Eventually, Holds: converges})
	}
	return s, nil
}

// settings turns the sizes into bytes.
func (c *Config) settings() causal.Config {
	return causal.Config{
		Nodes: c.nodes(), MessageBytes: c.PerMessage * updateBytes, LogBytes: 1 + c.LogSize*updateBytes,
		HoldBytes:  1 + c.HoldSize*causal.HoldOverhead + min(c.HoldSize*c.PerMessage*updateBytes, causal.HoldOverhead-1),
		SkipSilent: len(c.Watched) > 0,
	}
}

func (c *Config) check() error {
	if len(c.Ops) == 0 || len(c.Ops) > mostOps {
		return fmt.Errorf("there are %d operations, expected 1 to %d", len(c.Ops), mostOps)
	}
	if sizes := []int{c.PerMessage, c.LogSize, c.HoldSize}; slices.Min(sizes) < 0 || slices.Max(sizes) > mostUpdates {
		return fmt.Errorf("PerMessage, LogSize and HoldSize are %v, expected 0 to %d", sizes, mostUpdates)
	}
	for k, op := range c.Ops {
		if !slices.Contains(c.nodes(), op.Node) || op.Session < 1 || op.Session > len(c.Ops) || op.Key < 1 || op.Key > mostKeys ||
			!slices.Contains([]Kind{Read, Put, Update, Delete}, op.Kind) {
			return fmt.Errorf("operation %d is %+v, expected a session from 1 to %d, one of the nodes %v, a Kind, and a key from 1 to %d", k+1, op, len(c.Ops), c.nodes(), mostKeys)
		}
	}
	var wrong bounds.Problems
	wrong.Within(c.nodes(), "Crashing, Dead or Suspected", slices.Concat(c.Crashing, c.Dead, c.Suspected)...)
	for _, name := range c.Reaches {
		wrong.Require(situations[name] != nil, "unknown reachability goal %q", name)
	}
	return wrong.Err()
}

// allows is the guard: the bounds of the specification.
func (c *Config) allows(n *explore.Node, e explore.Event) bool {
	timer, _ := e.Timer.(causal.Timer)
	switch {
	case e.Kind == explore.Deliver:
		return bounds.Among(c.Links, Link{e.Envelope.From, n.ID})
	case e.Kind == explore.Recover:
		return !slices.Contains(c.Dead, n.ID)
	case timer.Action == causal.ActionGossip:
		return bounds.Among(c.Gossips, Link{n.ID, timer.Peer})
	case timer.Action == causal.ActionSuspect:
		return slices.Contains(c.Watched, Link{n.ID, timer.Peer})
	case timer.Action == causal.ActionDiscard:
		return slices.Contains(c.Suspected, timer.Peer)
	case timer.Action == causal.ActionGiveUp:
		source, _ := nodeOf(n).Fetching()
		return slices.Contains(c.Suspected, source) && len(n.Unsynced) == 0
	}
	return true
}

func (c *Config) nodes() []machine.NodeID { return bounds.Nodes(1, c.Nodes) }

// String describes the bounds.
func (c Config) String() string {
	t := bounds.Text{bounds.Count(c.Nodes, "node")}
	var sessions []string
	for _, op := range c.Ops {
		sessions = append(sessions, make([]string, max(0, op.Session-len(sessions)))...)
		sessions[op.Session-1] += fmt.Sprintf(", %s %d at %d", op.Kind, op.Key, op.Node)
	}
	for _, ops := range sessions {
		t.Addf(true, "session (%s)", strings.TrimPrefix(ops, ", "))
	}
	t.Addf(true, "%s per message, %d in the log, %d held", bounds.Count(max(1, c.PerMessage), "update"), c.LogSize, c.HoldSize)
	t.Addf(c.Links != nil, "links %v", c.Links)
	t.Addf(c.Gossips != nil, "digests %v", c.Gossips)
	t.Nodes("suspected", c.Suspected)
	t.Addf(c.Watched != nil, "watched %v", c.Watched)
	t.Nodes("no recovery of", c.Dead)
	return t.Join(bounds.Crashes(c.Crashes, c.Crashing), "unreliable network")
}
