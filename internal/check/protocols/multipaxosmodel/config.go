package multipaxosmodel

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Config describes what is explored: a cluster, its clients, the faults, and the
// bounds. The bounds are the same as those of the models in spec/multipaxos. Both
// there and here they are guards of events, and not a part of the machine.
type Config struct {
	// Name names the system in reports, "multipaxos" if it is empty.
	Name string
	// Nodes is the number of nodes. They are 1, 2, 3...
	Nodes int
	// Phase1 and Phase2 are the sizes of quorums; 0 means a majority.
	Phase1, Phase2 int
	// Founders is the number of the first voters, 0 for all nodes. The others join.
	// So do the founders in Lost, which have lost their storage.
	Founders int
	Lost     []machine.NodeID
	// Changes are asked for in their order, each once.
	Changes []multipaxos.Change
	// Lease and Drift are those of multipaxos.NewLeased, in ticks; 0 means no leases.
	// Clocks are at most ClocksApart ticks apart, and stop at MaxClock. With
	// leases, no election timer fires at a node that has promised its own ballot.
	Lease, Drift, ClocksApart, MaxClock int

	// MaxRound limits the ballots: a node that has promised one of this round
	// begins no other. Campaigning are the nodes whose election timers fire, nil
	// for all.
	MaxRound    uint64
	Campaigning []machine.NodeID
	// Heartbeats, LeaderTimeouts and QuorumTimeouts let these timers fire. Quorum
	// timers also fire at leaders with a transfer, or with a follower that is
	// being sent a snapshot.
	Heartbeats, LeaderTimeouts, QuorumTimeouts bool

	// Commands, Attempts, Sessions, Reads, Readers, Snapshotting and Transferring
	// are those of logmodel.Script. 0 Attempts mean 1. MaxReadRounds limits the
	// rounds that a leader begins for reads and leases.
	Commands, Attempts int
	Sessions           []int
	Reads              int
	Readers            []machine.NodeID
	MaxReadRounds      uint64
	Snapshotting       []machine.NodeID
	Transferring       []machine.NodeID

	// Disks has the records on the disks of some nodes at the beginning. Committed
	// has what was applied by then.
	Disks     map[machine.NodeID][]machine.Record
	Committed []logmodel.Entry

	// MaxInflight limits the entries in flight to a follower, MaxEntries those
	// of one message. 0 means the default of multipaxos.Config.
	MaxInflight, MaxEntries int
	// MaxInflightSize and MaxWaiting set MaxInflightBytes and MaxWaitingBytes to
	// the size of that many commands. 0 means the default. The specification has
	// neither limit.
	MaxInflightSize, MaxWaiting int
	// TrailingEntries is how many votes before a snapshot the log keeps.
	TrailingEntries uint64

	// Network is what may happen to messages. The specification has only
	// Unreliable networks.
	Network explore.Network
	// Crashes limits the number of crashes of all nodes together. Crashing are
	// the nodes that may crash; nil means all.
	Crashes  int
	Crashing []machine.NodeID
	// Cut are the pairs of nodes that receive no messages from each other.
	Cut [][2]machine.NodeID
	// Reaches are the required reachability goals.
	Reaches []Situation
	// Liveness adds the properties of the kind Eventually. They hold only if
	// rounds do not run out.
	Liveness bool

	script logmodel.Script // made by System
}

// entryBytes is how many bytes a command of these clients counts for in limits.
const entryBytes = 17

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	c.Name, c.Attempts = cmp.Or(c.Name, "multipaxos"), cmp.Or(c.Attempts, 1)
	protocol, err := c.protocol()
	if err = errors.Join(err, c.check()); err != nil {
		return nil, fmt.Errorf("multipaxostest: %s: %w", c.Name, err)
	}
	c.script = logmodel.Script{
		Log: protocol.Protocol, Nodes: c.Nodes, Commands: c.Commands, Attempts: c.Attempts, Sessions: c.Sessions,
		Reads: c.Reads, Readers: c.Readers, Snapshotting: c.Snapshotting, Transferring: c.Transferring,
	}
	for _, e := range c.Committed {
		c.script.Before = append(c.script.Before, e.Data)
	}
	s := &explore.System{
		Name: c.Name, Bounds: c, Protocol: protocol, Nodes: c.nodes(), Network: c.Network, Ghost: newGhost(&c),
		Faults: explore.Faults{Crashes: c.Crashes, Crashing: c.Crashing}, Guard: c.guard,
		Properties: slices.Concat(safety(), clientSafety(), reachability(&c)),
	}
	if c.Lease > 0 {
		s.Clocks = explore.Clocks{Unit: tick, Apart: c.ClocksApart, Until: c.MaxClock}
	}
	if c.Liveness {
		s.Properties = append(s.Properties, liveness()...)
	}
	if c.Network == explore.Unreliable {
		s.Abstraction, s.Reducible = c.abstraction(), c.reducible()
	}
	return s, nil
}

func (c *Config) check() error {
	var wrong bounds.Problems
	for name, ids := range map[string][]machine.NodeID{
		"Campaigning": c.Campaigning, "Readers": c.Readers, "Snapshotting": c.Snapshotting, "Transferring": c.Transferring, "Crashing": c.Crashing, "Lost": c.Lost,
	} {
		wrong.Within(c.nodes(), name, ids...)
	}
	wrong.Require(c.Sessions == nil || len(c.Sessions) == c.Commands, "there are %d sessions, expected one for each of the %d commands", len(c.Sessions), c.Commands)
	wrong.Require(c.Commands >= 0 && c.Commands <= 9, "there are %d commands, expected at most 9: their data have one byte", c.Commands)
	return wrong.Err()
}

func (c *Config) nodes() []machine.NodeID { return bounds.Nodes(1, c.Nodes) }

// protocol is a cluster whose nodes may begin with records on their disks.
type protocol struct {
	*multipaxos.Protocol
	disks   map[machine.NodeID]*multipaxos.Storage
	joining *multipaxos.Protocol
	config  *Config
}

// Recover makes a founder, or a node that joins.
func (p *protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	if p.config.life(id) != 0 {
		return p.joining.Recover(id, storage, out)
	}
	return p.Protocol.Recover(id, storage, out)
}

// life returns the life of the storage of a node.
func (c *Config) life(id machine.NodeID) uint64 {
	if int(id) > c.Founders || slices.Contains(c.Lost, id) {
		return 1
	}
	return 0
}

// newProtocol returns the protocol of founders, or of nodes that join.
func (c *Config) newProtocol(nodes quorum.System, join uint64) (*multipaxos.Protocol, error) {
	config := multipaxos.Config{
		Nodes: nodes, Join: join, MaxMessageBytes: c.MaxEntries * entryBytes, MaxInflightEntries: uint64(c.MaxInflight),
		MaxInflightBytes: c.MaxInflightSize * entryBytes, MaxWaitingBytes: c.MaxWaiting * entryBytes,
		ChunkBytes: 1, TrailingEntries: c.TrailingEntries, NoTrailingEntries: c.TrailingEntries == 0,
	}
	if c.Lease == 0 {
		return multipaxos.New(config)
	}
	leased, err := multipaxos.NewLeased(config, time.Duration(c.Lease)*tick, time.Duration(c.Drift)*tick)
	if err != nil {
		return nil, err
	}
	return leased.Protocol, nil
}

// Empty returns the storage of a node at the beginning.
func (p *protocol) Empty(id machine.NodeID) machine.Durable {
	if s := p.disks[id]; s != nil {
		return s.Clone()
	}
	return p.joining.Empty(id)
}

func (c *Config) protocol() (*protocol, error) {
	if c.Founders = cmp.Or(c.Founders, c.Nodes); c.Founders < 1 || c.Founders > c.Nodes {
		return nil, fmt.Errorf("%d of %d nodes are founders, expected at least one and at most all", c.Founders, c.Nodes)
	}
	majority := c.Founders/2 + 1
	c.Phase1, c.Phase2 = cmp.Or(c.Phase1, majority), cmp.Or(c.Phase2, majority)
	nodes, err := quorum.Flexible(c.Phase1, c.Phase2, c.nodes()[:c.Founders]...)
	if err != nil {
		return nil, err
	}
	made, err := c.newProtocol(nodes, 0)
	if err != nil {
		return nil, err
	}
	joining, err := c.newProtocol(quorum.System{}, 1)
	if err != nil {
		return nil, err
	}
	p := &protocol{made, map[machine.NodeID]*multipaxos.Storage{}, joining, c}
	for id, records := range c.Disks {
		storage := &multipaxos.Storage{}
		for _, r := range records {
			if err := storage.Add(r); err != nil {
				return nil, fmt.Errorf("the disk of node %d: %w", id, err)
			}
		}
		p.disks[id] = storage
	}
	return p, nil
}

// guard reports whether an event is within the bounds.
func (c *Config) guard(n *explore.Node, e explore.Event) bool {
	switch e.Kind {
	case explore.Fire:
		switch e.Timer {
		case multipaxos.ElectionTimer:
			b := NodeOf(n).Promised()
			return bounds.Among(c.Campaigning, n.ID) && b.Round < c.MaxRound && (c.Lease == 0 || b.Proposer != n.ID)
		case multipaxos.LeaderTimer:
			return c.LeaderTimeouts
		case multipaxos.HeartbeatTimer:
			return c.Heartbeats && (c.Lease == 0 || c.mayAskForRound(n))
		case multipaxos.QuorumTimer:
			_, transferring := NodeOf(n).Transferring()
			return c.QuorumTimeouts || transferring || sendsSnapshot(NodeOf(n))
		}
	case explore.Deliver:
		if bounds.Partitioned(c.Cut, n.ID, e.Envelope.From) {
			return false
		}
		switch m := e.Envelope.Message.(type) {
		case multipaxos.ReadRequest:
			return c.mayAskForRound(n) && !slices.ContainsFunc(NodeOf(n).Reads(), func(r multipaxos.PendingRead) bool {
				return r.ID == m.ID && r.From == e.Envelope.From
			})
		case multipaxos.Prepare:
			return m.Ballot.Round <= c.MaxRound
		case multipaxos.TakeOver:
			return NodeOf(n).Promised().Round < c.MaxRound
		}
	case explore.Ask:
		switch e.Request.Op.(type) {
		case multipaxos.Read:
			return c.mayAskForRound(n)
		case multipaxos.TransferLeadership:
			return NodeOf(n).Promised().Round < c.MaxRound
		}
	case explore.Drop, explore.Flush, explore.Persist, explore.Crash, explore.Recover:
	}
	return true
}

func sendsSnapshot(n *multipaxos.Node) bool {
	for f := range n.Followers() {
		if f.Sending == multipaxos.Snapshot {
			return true
		}
	}
	return false
}

// mayAskForRound reports whether a node does not lead, or has begun fewer than
// MaxReadRounds rounds.
func (c *Config) mayAskForRound(n *explore.Node) bool {
	node := NodeOf(n)
	return node.Role() != multipaxos.Leader || node.Round() < c.MaxReadRounds
}

// String describes the bounds.
func (c Config) String() string {
	t := bounds.Text{bounds.Count(c.Nodes, "node")}
	t.Addf(c.Phase1 != 0 || c.Phase2 != 0, "quorums of %d and %d", c.Phase1, c.Phase2)
	t.Addf(true, "rounds to %d", c.MaxRound)
	t.Nodes("campaigning", c.Campaigning)
	t.Addf(c.Founders != 0 && c.Founders != c.Nodes, "%s", bounds.Count(c.Founders, "initial voter"))
	t.Nodes("storage lost at", c.Lost)
	t.Count(len(c.Changes), "membership change")
	t.Addf(c.Lease > 0, "lease %d, drift %d, clocks to %d and %d apart", c.Lease, c.Drift, c.MaxClock, c.ClocksApart)
	t.Addf(c.Heartbeats, "heartbeats")
	t.Addf(c.LeaderTimeouts, "leader timeouts")
	t.Addf(c.QuorumTimeouts, "quorum timeouts")
	t.Addf(c.MaxInflightSize > 0, "%d bytes in flight", c.MaxInflightSize*entryBytes)
	t.Addf(c.MaxWaiting > 0, "%d bytes waiting", c.MaxWaiting*entryBytes)
	t.Count(c.Commands, "command")
	t.Addf(c.Attempts > 1, "%d attempts each", c.Attempts)
	t.Count(c.Reads, "read")
	t.Nodes("reads at", c.Readers)
	t.Nodes("snapshots at", c.Snapshotting)
	t.Nodes("transfers by", c.Transferring)
	t.Addf(c.Cut != nil, "partitioned pairs %v", c.Cut)
	t.Count(len(c.Disks), "preloaded disk")
	return t.Join(bounds.Crashes(c.Crashes, c.Crashing), c.Network.String()+" network")
}

// Ballot returns a ballot of a round.
func Ballot(round uint64, proposer machine.NodeID) paxos.Ballot {
	return paxos.Ballot{Round: round, Proposer: proposer}
}
