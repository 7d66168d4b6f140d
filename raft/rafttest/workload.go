package rafttest

import (
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// Workload describes a cluster for simulations, with clients of a replicated
// key-value store that write and read as long as the run lasts.
type Workload struct {
	Nodes, Clients, Keys int
	// SnapshotEvery makes applications take a snapshot when the log is applied
	// up to one less than a multiple of it.
	SnapshotEvery raft.Index
	// Sessions limits what the application remembers about clients. The clocks
	// of clients count the steps of the run.
	Sessions rsm.Limits
	// Raft is the configuration of the nodes, without the voters.
	Raft raft.Config
	// Spare is how many of the last nodes are not among the first members. If
	// there are any, an operator asks for random voters, learners and witnesses.
	Spare int
	// Lease and Drift are those of raft.NewLeased.
	Lease, Drift time.Duration
	// Losing are the nodes that lose their storage with each crash. The others
	// must be a quorum, so there can be no Spare nodes.
	Losing []machine.NodeID
}

// DefaultWorkload returns a workload with ten clients and the given number of
// nodes. It has pre-vote, check-quorum, small messages and small snapshots, so
// that all parts of the protocol are used. The limit of uncommitted bytes is so
// low that leaders sometimes refuse proposals. There is room for only a few
// more sessions than clients, and sessions that are idle for a part of a run
// expire.
func DefaultWorkload(nodes int) Workload {
	return Workload{
		Nodes: nodes, Clients: 10, Keys: 4, SnapshotEvery: 12,
		Sessions: rsm.Limits{Sessions: 12, Outstanding: 64, Idle: 1500},
		Raft: raft.Config{
			PreVote: true, CheckQuorum: true, MaxMessageBytes: 192, MaxInflightEntries: 16, MaxInflightBytes: 256, MaxUncommittedBytes: 256,
			ChunkBytes: 96, TrailingEntries: 4,
		},
	}
}

// System validates the workload, and returns the system to simulate.
func (w Workload) System() (*explore.System, error) {
	clients := logtest.Workload{Nodes: w.Nodes, Clients: w.Clients, Keys: w.Keys, SnapshotEvery: w.SnapshotEvery, Sessions: w.Sessions}
	if err := clients.Check(); err != nil {
		return nil, fmt.Errorf("rafttest: %w", err)
	}
	if w.Spare < 0 || w.Spare >= w.Nodes {
		return nil, fmt.Errorf("rafttest: %d nodes are spare, expected 0 to %d", w.Spare, w.Nodes-1)
	}
	if len(w.Losing) > 0 && (w.Spare > 0 || w.Nodes-len(w.Losing) < raftmodel.QuorumSize(w.Nodes) || slices.Min(w.Losing) < 1 || int(slices.Max(w.Losing)) > w.Nodes) {
		return nil, fmt.Errorf("rafttest: nodes %v lose their storage, expected less than half of the nodes 1 to %d, and no spare ones", w.Losing, w.Nodes)
	}
	c := w.Raft
	c.NoPreVote, c.NoCheckQuorum = !c.PreVote, !c.CheckQuorum // the flags set the latter
	c.Voters = raftmodel.First(w.Nodes - w.Spare)
	protocol := func(_ machine.NodeID, join uint64) (replog.Protocol, error) {
		c := c
		c.Join = join
		return raftmodel.NewRaft(c, w.Lease, w.Drift)
	}
	var err error
	if clients.Log, err = protocol(0, 0); err == nil && w.Spare > 0 {
		clients.Founders = len(c.Voters)
		clients.Joining, err = protocol(0, 1)
	}
	if err != nil {
		return nil, err
	}
	s, err := clients.System()
	if err != nil {
		return nil, fmt.Errorf("rafttest: %w", err)
	}
	s.Name, s.Ghost = "raft", &Crowd{History: raftmodel.NewHistory(w.Nodes, nil), Crowd: s.Ghost.(*logtest.Crowd)}
	if len(w.Losing) > 0 {
		s.Protocol = raftmodel.NewLosing(s.Protocol, w.Losing, protocol)
	}
	for i, p := range s.Properties {
		if p.Name == logtest.ChangesEnd {
			s.Properties[i].Holds = func(w *explore.World) error { return p.Holds(raftmodel.WithoutRemovedSleepers(w)) }
		}
	}
	settled := props.Eventually(ProposalsAreSettled, proposalsAreSettled)
	s.Properties = slices.Concat(raftmodel.Safety(c.Voters), w.reachability(), []explore.Property{settled}, s.Properties)
	return s, nil
}

// reachability returns the situations that simulations should reach.
func (w *Workload) reachability() (all []explore.Property) {
	add := func(when bool, wanted ...raftmodel.Situation) {
		for _, s := range wanted {
			if when {
				all = append(all, props.GoalOf(string(s), raftmodel.Situations[s]))
			}
		}
	}
	add(true, raftmodel.TwoLeadersSeen, raftmodel.SteppedDownSeen, raftmodel.ConflictSeen, raftmodel.OverwritingSeen, raftmodel.SendingSnapshotSeen, raftmodel.HalfSnapshotSeen, raftmodel.InstalledSeen, raftmodel.PipelineSeen, raftmodel.TooMuchSeen)
	add(w.Spare > 0, raftmodel.RelianceSeen)
	add(w.Lease > 0, raftmodel.LeaseSeen)
	add(w.Lease > electionTimeout, raftmodel.OldLeaseSeen)
	add(w.Raft.Quiet, raftmodel.QuietSeen)
	add(len(w.Losing) > 0, raftmodel.RepairedSeen)
	return all
}

// ProposalsAreSettled says that no leader has reads, or proposals of its term,
// that still wait for an answer. Other proposals may still wait: if a proposal
// was removed from a log, it is answered when another entry is committed in its
// place. If clients are quiet, no further entry is committed.
const ProposalsAreSettled = "proposals are settled"

func proposalsAreSettled(w *raftmodel.World) error {
	for id, n := range w.Running() {
		if len(n.Reads()) > 0 {
			return fmt.Errorf("a read is pending at node %d", id)
		}
		for _, p := range n.Proposals() {
			if n.Role() == raft.Leader && p.Term == n.Term() {
				return fmt.Errorf("request %d is pending at node %d", p.ID, id)
			}
		}
	}
	return nil
}

const electionTimeout = 200 * time.Millisecond

// Timing returns the shortest and the longest time for which a timer runs in
// simulations: the protocol's own, with an election timeout of 200 ms.
func Timing(timer machine.Timer) (least, most time.Duration) { return timed.Timeout(timer) }

var timed = bounds.Must(raft.New(raft.Config{Voters: raftmodel.First(1), ElectionTimeout: electionTimeout}))

// AskEvery is the mean time between requests in simulations of a Workload.
const AskEvery = 2 * time.Millisecond
