// Package multipaxosfuzz describes the systems on which Multi-Paxos is fuzzed.
package multipaxosfuzz

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/logstate"
	"github.com/tenet-go/tenet/internal/selftest/fuzzing/summaries"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Target lets an input choose the cluster and its features.
var Target = fuzztest.Target{
	System:        system,
	Leads:         logstate.Leads,
	ElectionTimer: multipaxos.ElectionTimer.String(),
	LeaderTimer:   multipaxos.LeaderTimer.String(),
	Timeouts:      logstate.Timeouts,
	Tolerates:     tolerates,
	NewRequests:   newRequests,
	Completes:     logstate.Completes,
}

// plenty is a bound that no run reaches.
const plenty = 1000

func system(choose func(int) int) (*explore.System, error) {
	c := multipaxosmodel.Config{
		Nodes:      []int{3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 4, 2, 2, 1}[choose(16)],
		Network:    []explore.Network{explore.Unreliable, explore.Once}[choose(2)],
		MaxEntries: []int{1, 1, 2, 8}[choose(4)], MaxInflight: []int{1, 2, 8}[choose(3)],
		Commands: 9, Reads: 12, Heartbeats: true, LeaderTimeouts: true, QuorumTimeouts: true,
		MaxRound: plenty, MaxReadRounds: plenty, Crashes: plenty,
		Reaches: []multipaxosmodel.Situation{multipaxosmodel.GapSeen, multipaxosmodel.InstalledSeen, multipaxosmodel.StoppedSeen},
	}
	chooseMembers(&c, choose)
	all := bounds.Nodes(1, c.Nodes)
	if snapshots := choose(4); snapshots >= 2 {
		c.Snapshotting, c.TrailingEntries = all, uint64(snapshots-2)
	}
	if choose(4) == 1 {
		c.Transferring = all
	}
	if choose(4) == 1 {
		c.Lease, c.Drift, c.ClocksApart, c.MaxClock = 3, 2, 1, plenty
	}
	// The choices above have 26 bits. Those after 32 bits are 0 in the inputs of steps.Decode.
	choose(1 << 6)
	c.MaxWaiting, c.MaxInflightSize = logstate.Limit(choose), logstate.Limit(choose)
	if c.Changes != nil && choose(2) == 1 {
		c.Changes = []multipaxos.Change{{Members: logstate.AnyMembers(c.Nodes, choose)}, {Members: logstate.AnyMembers(c.Nodes, choose)}}
	}
	s, err := multipaxosmodel.System(c)
	if err != nil {
		return nil, err
	}
	s.Properties = append(s.Properties, invariants...)
	s.Properties = append(s.Properties, logstate.Progress(progress))
	summaries.Check(s, s.Protocol.Empty)
	return s, nil
}

// chooseMembers selects majorities, flexible quorums, a node that has lost its disk,
// or two membership changes.
func chooseMembers(c *multipaxosmodel.Config, choose func(int) int) {
	members, detail := choose(8), choose(256)
	switch {
	case members == 3:
		c.Phase2 = 1 + detail%c.Nodes
		c.Phase1 = c.Nodes + 1 - c.Phase2
	case members == 4 && c.Nodes >= 3:
		c.Lost = bounds.Nodes(1, 1)
	case members >= 5:
		c.Nodes = max(c.Nodes, 3)
		c.Founders = c.Nodes - (members - 5)
		changes := logstate.Changes(c.Nodes, replog.Learner)
		c.Changes = []multipaxos.Change{{Members: changes[detail%len(changes)]}, {Members: changes[detail/16%len(changes)]}}
	}
}
