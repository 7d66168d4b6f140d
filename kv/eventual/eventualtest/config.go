package eventualtest

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

// Config describes what is explored: nodes, what clients ask them, and the
// faults.
type Config struct {
	// Name names the system in reports, "eventual" if it is empty.
	Name string
	// Nodes is the number of nodes: 1, 2, 3...
	Nodes int
	// Rings are the nodes of the first ring, and those of each Change among Ops. nil
	// is one ring of all nodes.
	Rings [][]machine.NodeID
	// N, R, W, Sloppy and PageKeys are those of eventual.Config.
	N, R, W, PageKeys int
	Sloppy            bool
	// Partitions is 0 for a system that the specification has: it has one
	// partition, which the first N nodes of a ring own, and steps are not batched.
	// Otherwise package ring places keys.
	Partitions int
	// Ops are what clients ask. They are numbered from 1.
	Ops []Op
	// Links says whose timer for whom fires, and Lost which messages never arrive.
	// With InFlight records in flight, a node waits for its disk. 0 for InFlight
	// means no bound, and that everything may happen.
	Links    []Link
	Lost     []Loss
	InFlight int
	// Crashes limits the number of crashes of all nodes together. Crashing are
	// the nodes that may crash; nil means all.
	Crashes  int
	Crashing []machine.NodeID
	// Converges adds the properties of the kind Eventually. Then a Change waits
	// for the end of the one before.
	Converges bool
	// Shows are the required reachability goals.
	Shows []string
}

// Kind is what a client asks for.
type Kind string

// The kinds.
const (
	Put    Kind = "put"
	Delete Kind = "delete"
	Read   Kind = "read"
	Change Kind = "change"
	// Salvage gives up the Suspects.
	Salvage Kind = "salvage"
)

// Op is what a client asks one node. A Put writes the number of its Op.
type Op struct {
	Kind Kind
	Node machine.NodeID
	// Key is a number from 1 on.
	Key int
	// Context is the number of the read whose values are replaced, or 0.
	Context int
	// After are the numbers of further Ops that end before this one is asked.
	After    []int
	Suspects []machine.NodeID
}

// Link is a node and a peer with which it compares.
type Link struct{ From, To machine.NodeID }

// Loss is a type of message, as the specification names it, and a node that it
// never reaches.
type Loss struct {
	Type string
	To   machine.NodeID
}

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	c.Name = cmp.Or(c.Name, "eventual")
	if c.Rings == nil {
		c.Rings = [][]machine.NodeID{c.nodes()}
	}
	settings := eventual.Config{
		Nodes: members(c.Rings[0]), Replicas: c.N, Partitions: c.Partitions, ReadQuorum: c.R, WriteQuorum: c.W, Sloppy: c.Sloppy,
		Interval: interval, PageKeys: c.PageKeys,
	}
	if c.Partitions == 0 {
		settings.Partitions, settings.Unbatched, settings.Place = 1, true, InOrder
	}
	protocol, err := eventual.NewProtocol(settings)
	if err == nil {
		settings = protocol.Config()
		c.N, c.R, c.W = settings.Replicas, settings.ReadQuorum, settings.WriteQuorum
		err = c.check()
	}
	if err != nil {
		return nil, fmt.Errorf("eventualtest: %s: %w", c.Name, err)
	}
	s := &explore.System{
		Name:       c.Name,
		Bounds:     c,
		Protocol:   protocol,
		Nodes:      c.nodes(),
		Ghost:      newGhost(&c),
		Faults:     explore.Faults{Crashes: c.Crashes, Crashing: c.Crashing},
		Properties: append(safety(), props.Goals(situations, c.Shows)...),
	}
	if c.InFlight > 0 {
		s.Guard = c.allows
	}
	if c.Converges {
		s.Properties = append(s.Properties, liveness()...)
	}
	if c.Partitions == 0 {
		s.Protocol, s.Abstraction = started{protocol}, abstraction(&c)
	}
	return s, nil
}

// started is a protocol whose nodes have stored their first ring.
type started struct{ *eventual.Protocol }

func (p started) Empty(id machine.NodeID) machine.Durable {
	s := p.Protocol.Empty(id).(*eventual.Storage)
	if err := s.Add(eventual.Adopted{Ring: s.Ring()}); err != nil {
		panic(err) // it is the ring of the configuration
	}
	return s
}

// mostOps is how many Ops a system may have.
const mostOps = 64 * len(opSet{})

// mostSpecified bounds systems that the specification has, since the refinement
// map hashes all sets of their writes.
const mostSpecified = 16

func (c *Config) check() error {
	if len(c.Ops) == 0 || len(c.Ops) > mostOps {
		return fmt.Errorf("there are %d operations, expected 1 to %d", len(c.Ops), mostOps)
	}
	changes := 0
	for i, op := range c.Ops {
		switch {
		case !slices.Contains(c.nodes(), op.Node):
			return fmt.Errorf("operation %d asks node %d, expected one of %v", i+1, op.Node, c.nodes())
		case op.Kind == Change:
			changes++
		case op.Kind == Salvage:
		case op.Key < 1 || op.Key > len(keyNames):
			return fmt.Errorf("operation %d has the key %d, expected 1 to %d", i+1, op.Key, len(keyNames))
		case op.Context < 0 || op.Context > i || op.Context > 0 && (c.Ops[op.Context-1].Kind != Read || c.Ops[op.Context-1].Key != op.Key):
			return fmt.Errorf("operation %d has the context %d, expected 0 or an earlier read of its key", i+1, op.Context)
		}
		if slices.ContainsFunc(op.After, func(k int) bool { return k < 1 || k > i }) {
			return fmt.Errorf("operation %d comes after %v, expected earlier ones", i+1, op.After)
		}
	}
	var wrong bounds.Problems
	size := len(c.Ops) * c.keys()
	wrong.Require(c.Partitions != 0 || size <= mostSpecified, "operations times keys are %d, expected at most %d, or Partitions", size, mostSpecified)
	wrong.Require(len(c.Rings) == changes+1, "there are %d rings for %d changes, expected one more", len(c.Rings), changes)
	wrong.Within(c.nodes(), "Rings", slices.Concat(c.Rings...)...)
	wrong.Within(c.nodes(), "Crashing", c.Crashing...)
	for _, name := range c.Shows {
		wrong.Require(situations[name] != nil, "unknown reachability goal %q", name)
	}
	return wrong.Err()
}

// allows is the guard. Messages that are sent again are in the network already.
func (c *Config) allows(n *explore.Node, e explore.Event) bool {
	ready := len(n.Unsynced) < c.InFlight
	switch e.Kind {
	case explore.Fire:
		timer, compares := e.Timer.(eventual.PeerTimer)
		return ready && compares && slices.Contains(c.Links, Link{n.ID, timer.Peer})
	case explore.Deliver:
		return ready && !slices.Contains(c.Lost, Loss{typeOf(e.Envelope.Message.(eventual.Packet).Messages[0]), n.ID})
	case explore.Ask:
		return ready
	default:
		return true
	}
}

// typeOf returns the type of a message as the specification names it.
func typeOf(m eventual.Message) string {
	return strings.ToLower(reflect.TypeOf(m).Name())
}

func (c *Config) nodes() []machine.NodeID { return bounds.Nodes(1, c.Nodes) }

// keys returns the highest key.
func (c *Config) keys() int {
	return slices.MaxFunc(c.Ops, func(a, b Op) int { return a.Key - b.Key }).Key
}

func (c *Config) strict() bool { return !c.Sloppy && c.R+c.W > c.N }

func members(ids []machine.NodeID) (nodes []ring.Node) {
	for _, id := range ids {
		nodes = append(nodes, ring.Node{ID: id})
	}
	return nodes
}

// keyNames are the names of the keys 1, 2, 3... The first ones are in the children
// 0, 1, 2... of the root of a Merkle tree. The others are beside these.
var keyNames = func() (names [64]string) {
	n := 0
	for i := range names {
		for child := (eventual.Range{}).Child(i % 4); names[i] == ""; n++ {
			if name := fmt.Sprint("k", n); child.Has(name) {
				names[i] = name
			}
		}
	}
	return names
}()

// InOrder places all keys in one partition, which the first nodes of the ring
// own. It is an eventual.Config.Place.
func InOrder(c ring.Config) (eventual.Placement, error) {
	if c.Replicas < 1 || c.Replicas > len(c.Nodes) {
		return nil, fmt.Errorf("%d replicas on %d nodes", c.Replicas, len(c.Nodes))
	}
	p := inOrder{replicas: c.Replicas}
	for _, n := range c.Nodes {
		p.nodes, p.fingerprint = append(p.nodes, n.ID), p.fingerprint<<4+uint64(n.ID)
	}
	return p, nil
}

type inOrder struct {
	nodes       []machine.NodeID
	replicas    int
	fingerprint uint64
}

func (inOrder) Partition(string) int             { return 0 }
func (p inOrder) Owners(int) []machine.NodeID    { return p.nodes[:p.replicas] }
func (p inOrder) Fallbacks(int) []machine.NodeID { return p.nodes[p.replicas:] }
func (p inOrder) Fingerprint() uint64            { return p.fingerprint }

// String describes the bounds.
func (c Config) String() string {
	t := bounds.Text{bounds.Count(c.Nodes, "node"), fmt.Sprintf("N=%d R=%d W=%d", c.N, c.R, c.W)}
	t.Addf(c.Sloppy, "sloppy quorums")
	t.Addf(len(c.Rings) > 1, "rings %v", c.Rings)
	t.Addf(c.Partitions > 0, "%d partitions, batched", c.Partitions)
	for _, op := range c.Ops {
		t.Addf(true, "%s at %d", op.Kind, op.Node)
	}
	t.Addf(len(c.Links) > 0, "anti-entropy links %v", c.Links)
	for _, l := range c.Lost {
		t.Addf(true, "every %s to %d lost", l.Type, l.To)
	}
	t.Addf(c.InFlight > 0, "%s in flight", bounds.Count(c.InFlight, "record"))
	return t.Join(bounds.Crashes(c.Crashes, c.Crashing), "unreliable network")
}
