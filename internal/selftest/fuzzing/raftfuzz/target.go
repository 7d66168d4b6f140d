// Package raftfuzz describes the systems on which Raft is fuzzed.
package raftfuzz

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/logstate"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/summaries"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Target lets an input choose the cluster and its features.
var Target = fuzztest.Target{
	System:        system,
	Leads:         logstate.Leads,
	ElectionTimer: raft.ElectionTimer.String(),
	LeaderTimer:   raft.LeaderTimer.String(),
	Timeouts:      logstate.Timeouts,
	Tolerates:     tolerates,
	NewRequests:   logstate.NewRequests[raft.Propose, raft.Read],
	Completes:     logstate.Completes,
}

// plenty is a bound that no run reaches.
const plenty = 1000

func system(choose func(int) int) (*explore.System, error) {
	c := raftmodel.Config{
		Nodes:      []int{3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 4, 4, 2, 1}[choose(16)],
		Network:    []explore.Network{explore.Unreliable, explore.Once}[choose(2)],
		MaxEntries: []int{1, 1, 2, 8}[choose(4)], MaxInflight: []int{1, 2, 8}[choose(3)],
		Commands: 9, Reads: 12, Heartbeats: true, LeaderTimeouts: true, MaxTerm: plenty, MaxRounds: plenty, Crashes: plenty,
		Reaches: []raftmodel.Situation{
			raftmodel.OlderTermSeen, raftmodel.ConflictSeen, raftmodel.OverwritingSeen, raftmodel.HalfSnapshotSeen,
			raftmodel.StaleRoundSeen, raftmodel.OldLeaseSeen, raftmodel.RepairedSeen,
		},
	}
	chooseMembers(&c, choose)
	all := raftmodel.First(c.Nodes)
	switch choose(8) {
	case 3:
		c.PreVote = all
	case 4:
		c.CheckQuorum = all
	case 5, 6:
		c.PreVote, c.CheckQuorum = all, all
	case 7:
		c.PreVote, c.CheckQuorum, c.Quiet = all, all, true
	}
	if snapshots := choose(4); snapshots >= 2 {
		c.Snapshotting, c.TrailingEntries = all, uint64(snapshots-2)
	}
	if choose(4) == 1 {
		c.Transferring = all
	}
	if choose(4) == 1 {
		c.Lease, c.Drift, c.Apart, c.Until = 2, 2, 1, plenty
	}
	// The choices above have 21 bits. Those after 32 bits are 0 in the inputs of steps.Decode.
	choose(1 << 8)
	choose(1 << 3)
	c.MaxUncommitted, c.MaxInflightSize = logstate.Limit(choose), logstate.Limit(choose)
	if choose(4) == 1 { // a quiet group has many states of its own
		c.PreVote, c.CheckQuorum, c.Quiet = all, all, true
	}
	if c.Changes != nil && choose(2) == 1 { // with few choices, a membership stays for a while
		c.Changes = [][]replog.Member{logstate.AnyMembers(c.Nodes, choose), logstate.AnyMembers(c.Nodes, choose)}
	}
	s, err := raftmodel.System(c)
	if err != nil {
		return nil, err
	}
	s.Properties = append(s.Properties, invariants(&c)...)
	s.Properties = append(s.Properties, logstate.Progress(progress))
	if c.Losing == nil { // such a storage counts its losses, which no record has
		summaries.Check(s, s.Protocol.Empty)
	}
	return s, nil
}

// chooseMembers selects fixed voters, a witness, a node that loses its disk, or
// membership changes.
func chooseMembers(c *raftmodel.Config, choose func(int) int) {
	switch members := choose(8); {
	case members == 3 && c.Nodes >= 3:
		c.Witnesses = 1
	case members == 4 && c.Nodes >= 3:
		c.Losing = raftmodel.First(1)
	case members >= 5:
		c.Nodes = max(c.Nodes, 3)
		c.Spare, c.ChangeUntil = members-5, plenty
		c.Changes = logstate.Changes(c.Nodes, replog.Learner, replog.Witness)
	}
}
