package paxosmodel

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// RegisterConfig describes a register, and its clients, of which each node has one. A
// change appends a letter of its own to the value. So each value tells all changes
// before it, and to compare values is to check that the history is linearizable.
type RegisterConfig struct {
	// Nodes is the number of nodes: 1, 2, 3... Phase1 and Phase2 are the sizes of
	// quorums.
	Nodes, Phase1, Phase2 int
	// Weights are those of the first nodes, in order, or nil if each counts once.
	Weights []int
	// Late are the nodes that start with empty storage, and are asked to join once,
	// at any time. All others have joined before the first state.
	Late []machine.NodeID
	// Remembers selects register.Protocol.Remembering, which package group runs.
	Remembers bool
	// Spares is how many of the nodes, the last ones, do not keep the register at
	// first.
	Spares int
	// Moves are the nodes that the client of a node asks for, one after the other.
	Moves map[machine.NodeID][]quorum.System
	// Changers are the nodes whose clients make changes, nil for all.
	Changers []machine.NodeID
	// Changes and Reads are how many each client makes, at most 5 changes.
	Changes, Reads int
	// Deleters is how many clients delete the register once: those of nodes 1, 2, 3...
	Deleters int
	// Rounds limits the rounds of ballots in each epoch, 0 for no limit.
	Rounds uint64
	// OneByOne means that nodes begin no ballots ahead of their clients.
	OneByOne bool
	// Patient means that nodes do not give up a ballot for a higher one.
	Patient bool
	// Apart are nodes whose ballots do not reach each other.
	Apart []machine.NodeID
	// Crashes limits the number of crashes of all nodes together.
	Crashes int
	// Network is what may happen to messages. The specification has only Unreliable
	// networks.
	Network explore.Network
}

// String describes the configuration in words.
func (c RegisterConfig) String() string {
	t := bounds.Text{"a register on " + bounds.Count(c.Nodes-c.Spares, "node"), fmt.Sprintf("quorums of %d and %d", c.Phase1, c.Phase2)}
	t.Addf(true, "%s and %s per client", bounds.Count(c.Changes, "change"), bounds.Count(c.Reads, "read"))
	t.Nodes("changes only at", c.Changers)
	t.Count(c.Deleters, "deletion")
	for _, id := range bounds.Nodes(1, c.Nodes) {
		for _, to := range c.Moves[id] {
			t.Addf(true, "moved to %v by node %d", to.Members(), id)
		}
	}
	t.Addf(c.Weights != nil, "weights %v", c.Weights)
	t.Nodes("late joins of", c.Late)
	t.Addf(c.Patient, "no retries")
	t.Nodes("no ballots between", c.Apart)
	t.Count(int(c.Rounds), "round")
	return t.Join(bounds.Crashes(c.Crashes, nil))
}

// The properties of registers.
const (
	// Linearizability says that the answers of clients can be explained by requests
	// that took effect one after the other, each between question and answer.
	Linearizability = "linearizability"
	// Answered says that each client that waits is answered.
	Answered = "answered"
	// Forgotten says that nodes keep nothing of a register after it was deleted, unless
	// the only node that knew of that has crashed before its record was durable.
	Forgotten = "forgotten"
)

// Register returns the system of a register to explore.
func Register(c RegisterConfig) (*explore.System, error) {
	nodes, err := c.first()
	if err != nil {
		return nil, fmt.Errorf("paxostest: %w", err)
	}
	protocol, err := register.New(nodes, 0)
	if err != nil {
		return nil, fmt.Errorf("paxostest: %w", err)
	}
	if c.Remembers {
		protocol = protocol.Remembering()
	}
	s := &explore.System{
		Name: "register", Protocol: joined{protocol, c.Late}, Nodes: bounds.Nodes(1, c.Nodes), Network: c.Network, Faults: explore.Faults{Crashes: c.Crashes},
		Ghost: &writers{config: &c, all: make([]writer, c.Nodes)},
		Properties: []explore.Property{
			{Name: Linearizability, Holds: func(w *explore.World) error { return props.Failure(w.Ghost.(*writers).wrong) }},
		},
	}
	if c.Moves != nil {
		s.Properties = append(s.Properties, ofMoves()...)
	} else {
		s.Properties = append(s.Properties, props.Goal("as many changes as nodes take effect", func(w *explore.World) bool {
			return len(w.Ghost.(*writers).longest) >= c.Nodes
		}))
	}
	if len(c.Late) > 0 && c.Deleters > 0 && c.Remembers {
		s.Properties = append(s.Properties, ofLateJoins(c.Late[0])...)
	}
	if c.Deleters > 0 {
		s.Properties = append(s.Properties, props.Goal("a deleted register is forgotten", func(w *explore.World) bool {
			return w.Ghost.(*writers).deleted && keeper(w) == nil
		}))
	}
	if c.Rounds == 0 {
		s.Properties = append(s.Properties, explore.Property{Name: Answered, Kind: explore.Eventually, Holds: answered},
			explore.Property{Name: Forgotten, Kind: explore.Eventually, Holds: forgotten})
		return s, nil
	}
	s.Guard = c.allows
	if c.Network == explore.Unreliable {
		s.Abstraction = c.abstraction()
	}
	return s, nil
}

// RegisterConfigOf returns the configuration of a register's system.
func RegisterConfigOf(w *explore.World) *RegisterConfig { return w.Ghost.(*writers).config }

// first returns the nodes that keep the register at first.
func (c RegisterConfig) first() (quorum.System, error) {
	if c.Weights == nil {
		return quorum.Flexible(c.Phase1, c.Phase2, bounds.Nodes(1, c.Nodes-c.Spares)...)
	}
	var members []quorum.Member
	for i, weight := range c.Weights {
		members = append(members, quorum.Member{ID: machine.NodeID(i + 1), Weight: weight})
	}
	return quorum.Weighted(c.Phase1, c.Phase2, members...)
}

// allows keeps a search within the bounds.
func (c RegisterConfig) allows(n *explore.Node, e explore.Event) bool {
	if e.Kind == explore.Flush && c.OneByOne || e.Kind == explore.Fire && c.Patient && !n.Innermost().(*register.Node).Deleted() {
		return false
	}
	switch e.Envelope.Message.(type) {
	case paxos.Prepare, paxos.Accept:
		return !slices.Contains(c.Apart, e.Envelope.From) || !slices.Contains(c.Apart, e.Envelope.To)
	}
	switch e.Request.Op.(type) {
	case register.Write, paxos.Join: // these begin no ballot
		return true
	}
	return e.Kind != explore.Fire && e.Kind != explore.Ask || n.Innermost().(*register.Node).NextRound()%register.EpochRounds <= c.Rounds
}

// joined is a protocol whose nodes have joined a new cluster before the first
// world, except the late ones.
type joined struct {
	*register.Protocol
	late []machine.NodeID
}

// Empty returns the first storage of a node.
func (p joined) Empty(id machine.NodeID) machine.Durable {
	if slices.Contains(p.late, id) {
		return p.Protocol.Empty(id)
	}
	return newMember(p.Protocol.Empty(id))
}

func answered(w *explore.World) error {
	for i := range w.Ghost.(*writers).all {
		if c := &w.Ghost.(*writers).all[i]; c.waiting && !abandoned(w, i) {
			return fmt.Errorf("client %d has no response", i+1)
		}
	}
	return nil
}

// forgotten returns which node keeps something of a deleted register.
func forgotten(w *explore.World) error {
	if !w.Ghost.(*writers).cleanup.isDue() {
		return nil
	}
	return keeper(w)
}

// keeper returns which node stores something, and would have to drop it after a deletion.
func keeper(w *explore.World) error {
	for i := range w.Nodes {
		if s := StorageOf(w.Nodes[i]); s.Standing() != paxos.Silent && !abandoned(w, i) {
			return fmt.Errorf("the register is deleted, and node %d stores %v", w.Nodes[i].ID, s)
		}
	}
	return nil
}
