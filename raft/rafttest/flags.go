package rafttest

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/declare"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// exploredFlags defines the flags of clusters that are searched.
func exploredFlags(f *declare.Flags) bounds.Build {
	c := &raftmodel.Config{MaxEntries: 1, MaxInflight: 2, MaxRounds: 1}
	f.Size(&c.Nodes, "nodes", 3, 1, "number of nodes, with IDs from 1")
	f.Uint64Var((*uint64)(&c.MaxTerm), "max-term", 1, "highest term in which an election starts")
	f.Nodes(&c.PreVote, "pre-vote", nil, "nodes that use pre-vote")
	f.Nodes(&c.CheckQuorum, "check-quorum", nil, "nodes that step down when they lose their quorum")
	f.Nodes(&c.Readers, "readers", nil, "nodes that receive reads (empty: all)")
	f.Range(&c.Commands, "commands", 1, 0, 9, "number of commands that clients propose")
	f.Range(&c.Attempts, "attempts", 1, 0, 1000, "maximum number of times that each command is proposed")
	f.Range(&c.Reads, "reads", 0, 0, 1000, "number of reads")
	f.BoolVar(&c.Heartbeats, "heartbeats", false, "let heartbeat timers fire")
	f.BoolVar(&c.LeaderTimeouts, "leader-timeouts", false, "let followers time out on their leader")
	f.Nodes(&c.Campaigning, "campaigning", ids(1), "nodes whose election timers may fire (empty: all)")
	f.Nodes(&c.Snapshotting, "snapshotting", nil, "nodes that take snapshots")
	f.Crashes(&c.Crashes, &c.Crashing)
	f.Network(&c.Network)
	return func() (*explore.System, error) { return raftmodel.System(*c) }
}

// fastestClock is how many times as fast as another one a simulated clock can run.
const fastestClock = 16

// simulatedFlags defines the flags of clusters that are simulated.
func simulatedFlags(f *declare.Flags) bounds.Build {
	const usual, maxLease = 3, 24 * time.Hour
	w := DefaultWorkload(usual)
	f.Size(&w.Nodes, "nodes", usual, 1, "number of nodes, with IDs from 1")
	f.Clients(&w.Clients, &w.Keys)
	f.Uint64Var(&w.SnapshotEvery, "snapshot-every", w.SnapshotEvery, "number of log entries between snapshots")
	f.Uint64Var(&w.Raft.TrailingEntries, "trailing", w.Raft.TrailingEntries, "number of entries that the log keeps before a snapshot")
	f.BoolVar(&w.Raft.PreVote, "pre-vote", w.Raft.PreVote, "use pre-vote")
	f.BoolVar(&w.Raft.CheckQuorum, "check-quorum", w.Raft.CheckQuorum, "leaders step down when they lose their quorum")
	f.BoolVar(&w.Raft.Quiet, "quiet-groups", false, "an idle group stops its timers")
	f.IntVar(&w.Spare, "spare", 0, "number of nodes that are not members at first; with any, the membership changes at random")
	f.DurationVar(&w.Lease, "lease", 0, "duration of a leader's read lease (0: no leases)")
	f.DurationVar(&w.Drift, "drift", 0, "time that a new leader waits in addition to --lease (default enough for the simulated clocks)")
	f.Nodes(&w.Losing, "losing", nil, "nodes that lose their storage in each crash")
	f.Check(func(wrong *bounds.Problems) {
		wrong.Require(w.SnapshotEvery > 0, "--snapshot-every 0: expected 1 or more")
		wrong.Require(w.Spare >= 0 && w.Spare < w.Nodes, "--spare %d: expected 0 to %d", w.Spare, w.Nodes-1)
		wrong.Require(w.Losing == nil || w.Spare == 0 && 2*len(w.Losing) < w.Nodes, "--losing: expected less than half of the nodes, and no --spare")
		wrong.Require(w.Lease >= 0 && w.Lease <= maxLease, "--lease %v: expected 0 to %v", w.Lease, maxLease)
		wrong.Require(w.Drift >= 0 && w.Drift <= maxLease, "--drift %v: expected 0 to %v", w.Drift, maxLease)
	})
	return func() (*explore.System, error) {
		w := w
		if w.Lease == 0 {
			f.Warn("without --lease only delays new leaders; add --lease to simulate lease reads", "drift")
		} else if w.Drift == 0 {
			if w.Drift = fastestClock * (w.Lease + logtest.ClockUnit); w.Drift > maxLease {
				return nil, fmt.Errorf("--lease %v: the default --drift would exceed %v; use a shorter lease", w.Lease, maxLease)
			}
		}
		w.Sessions.Sessions = uint64(w.Clients + w.Clients/5) // only a few more than clients
		return w.System()
	}
}
