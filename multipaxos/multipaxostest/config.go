package multipaxostest

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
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
	// are those of logtest.Script. 0 Attempts mean 1. MaxReadRounds limits the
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
	Committed []logtest.Entry

	// MaxInflight limits the entries on their way to a follower, MaxEntries those
	// of one message. 0 means the default of multipaxos.Config.
	MaxInflight, MaxEntries int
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
	// Reaches are the situations that must be seen.
	Reaches []Situation
	// Liveness adds the properties of the kind Eventually. They hold only if
	// rounds do not run out.
	Liveness bool

	script logtest.Script // made by System
}

// entryBytes is how many bytes a command of these clients counts for in limits.
const entryBytes = 17

// System returns the system to explore, or an error that says what is wrong with
// the configuration.
func System(c Config) (*explore.System, error) {
	if c.Name == "" {
		c.Name = "multipaxos"
	}
	if c.Attempts == 0 {
		c.Attempts = 1
	}
	protocol, err := c.protocol()
	if err = errors.Join(err, c.check()); err != nil {
		return nil, fmt.Errorf("multipaxostest: %s: %w", c.Name, err)
	}
	c.script = logtest.Script{
		Log: protocol.Protocol, Nodes: c.Nodes, Commands: c.Commands, Attempts: c.Attempts, Sessions: c.Sessions,
		Reads: c.Reads, Readers: c.Readers, Snapshotting: c.Snapshotting, Transferring: c.Transferring,
	}
	for _, e := range c.Committed {
		c.script.Before = append(c.script.Before, e.Data)
	}
	s := &explore.System{
		Name: c.Name, Protocol: protocol, Nodes: c.nodes(), Network: c.Network, Ghost: newGhost(&c),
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
	for name, ids := range map[string][]machine.NodeID{
		"Campaigning": c.Campaigning, "Readers": c.Readers, "Snapshotting": c.Snapshotting, "Transferring": c.Transferring, "Crashing": c.Crashing, "Lost": c.Lost,
	} {
		for _, id := range ids {
			if id < 1 || int(id) > c.Nodes {
				return fmt.Errorf("%s has node %d, which is not there", name, id)
			}
		}
	}
	if c.Sessions != nil && len(c.Sessions) != c.Commands {
		return fmt.Errorf("there are %d sessions, expected one for each of the %d commands", len(c.Sessions), c.Commands)
	}
	if c.Commands < 0 || c.Commands > 9 {
		return fmt.Errorf("there are %d commands, expected at most 9: their data have one byte", c.Commands)
	}
	return nil
}

func (c *Config) nodes() []machine.NodeID {
	ids := make([]machine.NodeID, max(0, c.Nodes))
	for i := range ids {
		ids[i] = machine.NodeID(i + 1)
	}
	return ids
}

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
	if c.Phase1 == 0 && c.Phase2 == 0 {
		c.Phase1, c.Phase2 = majority, majority
	}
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

// among reports whether id is in ids. nil means all nodes.
func among(ids []machine.NodeID, id machine.NodeID) bool {
	return ids == nil || slices.Contains(ids, id)
}

// guard reports whether an event is within the bounds.
func (c *Config) guard(n *explore.Node, e explore.Event) bool {
	switch e.Kind {
	case explore.Fire:
		switch e.Timer {
		case multipaxos.ElectionTimer:
			b := nodeOf(n).Promised()
			return among(c.Campaigning, n.ID) && b.Round < c.MaxRound && (c.Lease == 0 || b.Proposer != n.ID)
		case multipaxos.LeaderTimer:
			return c.LeaderTimeouts
		case multipaxos.HeartbeatTimer:
			return c.Heartbeats && (c.Lease == 0 || c.mayAskForRound(n))
		case multipaxos.QuorumTimer:
			_, transferring := nodeOf(n).Transferring()
			return c.QuorumTimeouts || transferring || sendsSnapshot(nodeOf(n))
		}
	case explore.Deliver:
		if c.isCut(n.ID, e.Envelope.From) {
			return false
		}
		switch m := e.Envelope.Message.(type) {
		case multipaxos.ReadRequest:
			return c.mayAskForRound(n) && !slices.ContainsFunc(nodeOf(n).Reads(), func(r multipaxos.PendingRead) bool {
				return r.ID == m.ID && r.From == e.Envelope.From
			})
		case multipaxos.Prepare:
			return m.Ballot.Round <= c.MaxRound
		case multipaxos.TakeOver:
			return nodeOf(n).Promised().Round < c.MaxRound
		}
	case explore.Ask:
		switch e.Request.Op.(type) {
		case multipaxos.Read:
			return c.mayAskForRound(n)
		case multipaxos.TransferLeadership:
			return nodeOf(n).Promised().Round < c.MaxRound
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

// isCut reports whether two nodes receive no messages from each other.
func (c *Config) isCut(a, b machine.NodeID) bool {
	return slices.Contains(c.Cut, [2]machine.NodeID{a, b}) || slices.Contains(c.Cut, [2]machine.NodeID{b, a})
}

// mayAskForRound reports whether a node does not lead, or has begun fewer than
// MaxReadRounds rounds.
func (c *Config) mayAskForRound(n *explore.Node) bool {
	node := nodeOf(n)
	return node.Role() != multipaxos.Leader || node.Round() < c.MaxReadRounds
}

// String describes the configuration in words.
func (c Config) String() string {
	words := []string{count(c.Nodes, "node")}
	if c.Phase1 != 0 || c.Phase2 != 0 {
		words = append(words, fmt.Sprintf("quorums of %d and %d", c.Phase1, c.Phase2))
	}
	words = append(words, fmt.Sprintf("rounds to %d", c.MaxRound))
	some := func(is bool, format string, args ...any) {
		if is {
			words = append(words, fmt.Sprintf(format, args...))
		}
	}
	some(c.Campaigning != nil, "campaigning %v", c.Campaigning)
	some(c.Founders != 0, "%s", count(c.Founders, "founder"))
	some(c.Lost != nil, "lost storage at %v", c.Lost)
	some(c.Changes != nil, "%s of the members", count(len(c.Changes), "change"))
	some(c.Lease > 0, "leases of %d less %d, clocks %d apart up to %d", c.Lease, c.Drift, c.ClocksApart, c.MaxClock)
	some(c.Heartbeats, "heartbeats")
	some(c.LeaderTimeouts, "leader timeouts")
	some(c.QuorumTimeouts, "quorum timeouts")
	some(c.Commands > 0, "%s", count(c.Commands, "command"))
	some(c.Attempts > 1, "%d attempts each", c.Attempts)
	some(c.Reads > 0, "%s", count(c.Reads, "read"))
	some(c.Snapshotting != nil, "snapshots at %v", c.Snapshotting)
	some(c.Transferring != nil, "transfers by %v", c.Transferring)
	for _, pair := range c.Cut {
		words = append(words, fmt.Sprintf("nothing between %d and %d", pair[0], pair[1]))
	}
	some(len(c.Disks) > 0, "%d disks that are not empty", len(c.Disks))
	some(c.Crashes == 0, "no crashes")
	some(c.Crashes > 0 && c.Crashing == nil, "%d crashes of any node", c.Crashes)
	some(c.Crashes > 0 && c.Crashing != nil, "%d crashes of %v", c.Crashes, c.Crashing)
	return strings.Join(append(words, c.Network.String()+" network"), ", ")
}

func count(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
