package raftmodel

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/raft/progress"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Config describes what is explored: a cluster, its clients, the faults, and
// the bounds. The bounds are the same as those of the models in spec/raft. Both
// there and here they are guards of events, and not a part of the machine.
type Config struct {
	// Name names the system in reports, "raft" if it is empty.
	Name string
	// Nodes is the number of nodes. They are 1, 2, 3...
	Nodes int
	// PreVote and CheckQuorum are the nodes that run with these options of
	// raft.Config.
	PreVote, CheckQuorum []machine.NodeID
	// Quiet is that option, at all nodes.
	Quiet bool

	// Spare is how many of the last nodes are not among the first members. Of
	// those that are, the last Witnesses are witnesses.
	Spare, Witnesses int
	// Changes are the members that leaders are asked for, while their logs are
	// no longer than ChangeUntil. The specification knows no sizes, so MaxEntries
	// must be 1 or enough for the whole log.
	Changes     [][]replog.Member
	ChangeUntil raft.Index
	// Lease and Drift are those of raft.NewLeased, Apart and Until those of
	// explore.Clocks, all in ticks. Leases are safe if Drift is twice Apart.
	Lease, Drift, Apart, Until int

	// MaxTerm limits the terms: a node in this term begins no election.
	MaxTerm raft.Term
	// Campaigning are the nodes whose election timers fire, nil for all.
	Campaigning []machine.NodeID
	// Heartbeats and LeaderTimeouts let heartbeat timers and leader timers
	// fire. Quorum timers fire at leaders with check-quorum, with a transfer,
	// with witnesses, or with a follower that is being sent a snapshot.
	Heartbeats, LeaderTimeouts bool

	// Commands is the number of commands. Each is proposed up to Attempts
	// times, or once if that is 0, until its client is told that an attempt is
	// applied. The commands of one session are proposed one after the other.
	// Sessions has the session of each command. nil means that each command has
	// its own session.
	Commands, Attempts int
	Sessions           []int
	// Reads is the number of reads. Each is asked once, at one of the Readers;
	// nil means all nodes. MaxRounds limits the rounds that a leader begins for
	// reads.
	Reads     int
	Readers   []machine.NodeID
	MaxRounds uint64
	// Snapshotting are the nodes whose application takes snapshots. A snapshot
	// covers everything that is applied, and has two chunks.
	Snapshotting []machine.NodeID
	// Transferring are the nodes that are asked to transfer their leadership,
	// to any other node, before the last term.
	Transferring []machine.NodeID

	// Disks has the records on the disks of some nodes at the beginning.
	// Committed has the entries that are committed at the beginning.
	Disks     map[machine.NodeID][]machine.Record
	Committed []raft.Entry

	// MaxInflight limits the entries in flight to a follower, MaxEntries those
	// of one message. 0 means the default of raft.Config.
	MaxInflight, MaxEntries int
	// MaxInflightSize and MaxUncommitted set MaxInflightBytes and
	// MaxUncommittedBytes to the size of that many commands. 0 means the default.
	// The specification has neither limit.
	MaxInflightSize, MaxUncommitted int
	// TrailingEntries is how many entries before a snapshot the log keeps.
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
	// Sides has, for each term from 1 on, the nodes between which its requests for
	// votes, appends and heartbeats arrive. nil means all.
	Sides [][]machine.NodeID
	// Prompt makes long stories small enough to be searched. No message arrives at
	// a node that writes. Nor does a request of an earlier term, or, once the node
	// has an entry of the term, one for a vote or with entries out of their order.
	Prompt bool
	// Losing are the nodes that lose their storage when they crash.
	Losing []machine.NodeID
	// Reaches are the required reachability goals.
	Reaches []Situation
	// Liveness adds the properties of the kind Eventually. They hold only if no
	// node can disturb an election, and terms do not run out.
	Liveness bool

	script logmodel.Script // made by System
}

// SnapshotBytes is the size of snapshots. Chunks have one byte.
const SnapshotBytes = logmodel.SnapshotBytes

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	c.Name, c.Attempts = cmp.Or(c.Name, "raft"), cmp.Or(c.Attempts, 1)
	if err := c.check(); err != nil {
		return nil, fmt.Errorf("rafttest: %s: %w", c.Name, err)
	}
	protocol, err := newProtocol(&c)
	if err != nil {
		return nil, fmt.Errorf("rafttest: %s: %w", c.Name, err)
	}
	c.script = logmodel.Script{
		Log: protocol.nodes[1], Nodes: c.Nodes, Commands: c.Commands, Attempts: c.Attempts, Sessions: c.Sessions,
		Reads: c.Reads, Readers: c.Readers, Snapshotting: c.Snapshotting, Transferring: c.Transferring,
	}
	for _, e := range c.Committed {
		c.script.Before = append(c.script.Before, e.Data)
	}
	s := &explore.System{
		Name:       c.Name,
		Bounds:     c,
		Protocol:   losing{protocol, c.Losing, c.protocolOf},
		Nodes:      c.nodes(),
		Network:    c.Network,
		Ghost:      newGhost(&c),
		Faults:     explore.Faults{Crashes: c.Crashes, Crashing: c.Crashing},
		Guard:      c.guard,
		Properties: slices.Concat(safety(c.first()), clientSafety(), reachability(&c)),
	}
	if c.Until > 0 {
		s.Clocks = explore.Clocks{Unit: unit, Apart: c.Apart, Until: c.Until}
	}
	if c.Liveness {
		s.Properties = append(s.Properties, liveness()...)
	}
	if c.Network == explore.Unreliable {
		s.Abstraction, s.Reducible = Abstraction(&c), c.reducible()
	}
	return s, nil
}

func (c *Config) check() error {
	var wrong bounds.Problems
	wrong.Require(c.Nodes > 0, "there are no nodes")
	for name, n := range map[string]int{
		"Commands": c.Commands, "Attempts": c.Attempts, "Reads": c.Reads, "MaxInflight": c.MaxInflight, "MaxEntries": c.MaxEntries, "Crashes": c.Crashes,
		"Spare": c.Spare, "Witnesses": c.Witnesses, "Apart": c.Apart, "Until": c.Until,
	} {
		wrong.Require(n >= 0, "%s is %d, expected 0 or more", name, n)
	}
	wrong.Require(c.Spare+c.Witnesses < max(c.Nodes, 1), "%d nodes are spare or witnesses, expected fewer than all", c.Spare+c.Witnesses)
	wrong.Require(c.Sides == nil || len(c.Sides) == int(c.MaxTerm), "there are %d sides, expected one for each of the %d terms", len(c.Sides), c.MaxTerm)
	for _, m := range slices.Concat(c.Changes...) {
		wrong.Within(c.nodes(), "Changes", m.ID)
	}
	wrong.Require(c.Commands < 10, "there are %d commands, expected less than 10: their data have one byte", c.Commands)
	wrong.Require(c.Sessions == nil || len(c.Sessions) == c.Commands, "there are %d sessions, expected one for each of the %d commands", len(c.Sessions), c.Commands)
	for name, ids := range map[string][]machine.NodeID{
		"PreVote": c.PreVote, "CheckQuorum": c.CheckQuorum, "Campaigning": c.Campaigning, "Readers": c.Readers,
		"Snapshotting": c.Snapshotting, "Transferring": c.Transferring, "Crashing": c.Crashing, "Losing": c.Losing,
		"Disks": slices.Sorted(maps.Keys(c.Disks)),
	} {
		wrong.Within(c.nodes(), name, ids...)
	}
	for _, pair := range c.Cut {
		wrong.Within(c.nodes(), "Cut", pair[:]...)
	}
	slices.SortFunc(wrong, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return wrong.Err()
}

func (c *Config) nodes() []machine.NodeID { return First(c.Nodes) }

// first returns the first members.
func (c *Config) first() []machine.NodeID { return First(c.Nodes - c.Spare) }

// First returns the nodes from 1 to n.
func First(n int) []machine.NodeID { return bounds.Nodes(1, n) }

// guard reports whether an event is within the bounds.
func (c *Config) guard(n *explore.Node, e explore.Event) bool {
	switch e.Kind {
	case explore.Fire:
		switch e.Timer {
		case raft.ElectionTimer:
			return bounds.Among(c.Campaigning, n.ID) && NodeOf(n).Term() < c.MaxTerm
		case raft.LeaderTimer:
			return c.LeaderTimeouts
		case raft.HeartbeatTimer:
			return c.Heartbeats
		case raft.QuorumTimer:
			_, transferring := NodeOf(n).Transferring()
			return slices.Contains(c.CheckQuorum, n.ID) || transferring || hasWitnesses(NodeOf(n)) || sendsSnapshot(NodeOf(n))
		}
	case explore.Deliver:
		if bounds.Partitioned(c.Cut, n.ID, e.Envelope.From) || !c.onOneSide(e.Envelope) || c.Prompt && (len(n.Unsynced) > 0 || leftBehind(NodeOf(n), e.Envelope.Message)) {
			return false
		}
		switch m := e.Envelope.Message.(type) {
		case raft.ReadRequest:
			return c.mayAskForRound(n) && !slices.ContainsFunc(NodeOf(n).Reads(), func(r raft.PendingRead) bool {
				return r.ID == m.ID && r.From == e.Envelope.From
			})
		case raft.TimeoutNow:
			return NodeOf(n).Term() < c.MaxTerm
		}
	case explore.Ask:
		switch e.Request.Op.(type) {
		case raft.Read:
			return c.mayAskForRound(n)
		case raft.ChangeMembers:
			last, _ := NodeOf(n).Last()
			return last <= c.ChangeUntil
		case raft.TransferLeadership:
			return NodeOf(n).Term() < c.MaxTerm
		}
	case explore.Drop, explore.Flush, explore.Persist, explore.Crash, explore.Recover:
	}
	return true
}

// onOneSide reports whether Sides lets a message arrive.
func (c *Config) onOneSide(e explore.Envelope) bool {
	var term raft.Term
	switch m := e.Message.(type) {
	case raft.VoteRequest:
		term = m.Term
	case raft.AppendRequest:
		term = m.Term
	case raft.Heartbeat:
		term = m.Term
	}
	return term == 0 || int(term) > len(c.Sides) || bounds.Among(c.Sides[term-1], e.From) && bounds.Among(c.Sides[term-1], e.To)
}

// leftBehind reports whether Prompt keeps a message from a node.
func leftBehind(n *raft.Node, m machine.Message) bool {
	last, lastTerm := n.Last()
	switch m := m.(type) {
	case raft.VoteRequest:
		return m.Term < n.Term() || m.Term == lastTerm
	case raft.AppendRequest:
		return m.Term < n.Term() || m.Term == lastTerm && m.PrevIndex != last
	}
	return false
}

// sendsSnapshot reports whether a leader is sending a snapshot to a follower.
func sendsSnapshot(n *raft.Node) bool {
	for f := range n.Followers() {
		if f.State == progress.Snapshot {
			return true
		}
	}
	return false
}

// mayAskForRound reports whether a node does not lead, or has begun fewer than
// MaxRounds rounds. Without this limit, the same request, delivered again and
// again, would begin a new round each time.
func (c *Config) mayAskForRound(n *explore.Node) bool {
	node := NodeOf(n)
	return node.Role() != raft.Leader || node.Round() < c.MaxRounds
}

// String describes the bounds.
func (c Config) String() string {
	t := bounds.Text{bounds.Count(c.Nodes, "node"), fmt.Sprintf("terms to %d", c.MaxTerm)}
	t.Nodes("campaigning", c.Campaigning)
	t.Nodes("pre-vote at", c.PreVote)
	t.Nodes("check-quorum at", c.CheckQuorum)
	t.Addf(c.Heartbeats, "heartbeats")
	t.Addf(c.LeaderTimeouts, "leader timeouts")
	t.Count(c.Commands, "command")
	t.Addf(c.Commands > 0 && c.Attempts > 1, "%d attempts each", c.Attempts)
	t.Count(c.Reads, "read")
	t.Addf(c.Reads > 0 && c.Readers != nil, "reads at %v", c.Readers)
	t.Nodes("snapshots at", c.Snapshotting)
	t.Nodes("transfers by", c.Transferring)
	t.Nodes("storage lost at", c.Losing)
	t.Count(c.Spare, "spare node")
	t.Addf(c.Witnesses > 0, "%d of the members witnesses", c.Witnesses)
	t.Addf(c.Changes != nil, "changes to %v", c.Changes)
	t.Addf(c.Quiet, "quiet")
	t.Addf(c.MaxInflightSize > 0, "%d bytes in flight", c.MaxInflightSize*entryBytes)
	t.Addf(c.MaxUncommitted > 0, "%d bytes uncommitted", c.MaxUncommitted*entryBytes)
	t.Addf(c.Lease > 0, "lease %d, drift %d, clocks to %d and %d apart", c.Lease, c.Drift, c.Until, c.Apart)
	t.Addf(c.Sides != nil, "terms among %v", c.Sides)
	t.Addf(c.Prompt, "no stale requests, no delivery during a write")
	t.Addf(c.Cut != nil, "partitioned pairs %v", c.Cut)
	t.Count(len(c.Disks), "preloaded disk")
	return t.Join(bounds.Crashes(c.Crashes, c.Crashing), c.Network.String()+" network")
}
