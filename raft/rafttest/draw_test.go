package rafttest_test

import (
	"flag"
	"testing"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/rapidtest"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/machine/machinetest"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// TestMain has rapid draw 30 schedules for each test, unless -rapid.checks says
// otherwise. Each run draws other ones.
func TestMain(m *testing.M) {
	if err := flag.Set("rapid.checks", "30"); err != nil {
		panic(err)
	}
	m.Run()
}

// drawn are clusters for random schedules. TestRungs/rapid has another one,
// with all features.
var drawn = map[string]raftmodel.Config{
	"nothing but the paper": {
		Nodes: 3, MaxTerm: 4, Heartbeats: true, Commands: 4, Attempts: 2, MaxInflight: 2, MaxEntries: 1, Crashes: 3,
	},
	"five nodes": {
		Nodes: 5, MaxTerm: 3, Campaigning: raftmodel.First(2), Heartbeats: true, Commands: 2, Reads: 2, MaxRounds: 3, Crashes: 1,
	},
	"messages once": {
		Nodes: 3, MaxTerm: 3, PreVote: raftmodel.First(3), Heartbeats: true, LeaderTimeouts: true, Commands: 3, Snapshotting: raftmodel.First(3),
		MaxEntries: 2, Network: explore.Once, Crashes: 2,
	},
	"ordered links": {
		Nodes: 3, MaxTerm: 3, CheckQuorum: raftmodel.First(3), Heartbeats: true, LeaderTimeouts: true, Commands: 3, Reads: 2, MaxRounds: 4,
		Network: explore.Ordered, Crashes: 2,
	},
	"members that change": {
		Nodes: 3, Spare: 2, MaxTerm: 4, Heartbeats: true, Commands: 2, Snapshotting: raftmodel.First(3), Crashes: 2, Prompt: true, ChangeUntil: 12,
		Changes: [][]replog.Member{replog.Voters(1, 2), replog.Voters(2), {{ID: 1}, {ID: 2}, {ID: 3, Kind: replog.Witness}}},
	},
	"logs that conflict": {
		Nodes: 3, MaxTerm: 5, Heartbeats: true, Commands: 2, Snapshotting: raftmodel.First(3), MaxEntries: 2, Crashes: 1,
		Committed: []raft.Entry{raftmodel.NoOpEntry(1)},
		Disks: map[machine.NodeID][]machine.Record{
			1: append(raftmodel.Disk(2, 1, raftmodel.NoOpEntry(1), raftmodel.NoOpEntry(2)), raftmodel.SnapshotAt(1, 1, 1, 1)),
			2: raftmodel.Disk(3, 2, raftmodel.NoOpEntry(1), raftmodel.NoOpEntry(3)),
			3: raftmodel.Disk(1, 1, raftmodel.NoOpEntry(1)),
		},
	},
}

// TestMachinesKeepTheContract has members that change,
// TestRungs/machinetest fixed ones. Neither runs in parallel with other
// tests, because machinetest counts the allocations of decoders.
func TestMachinesKeepTheContract(t *testing.T) {
	sample.Deep(t)
	sample.Rapid(t)
	machinetest.Run(t, system(t, drawn["members that change"]), raft.Codec{})
}

func TestRandomSchedules(t *testing.T) {
	sample.Deep(t) // tenet verify runs random schedules too
	for name, c := range drawn {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rapidtest.Check(t, system(t, c), rapidtest.Options{Steps: 128})
		})
	}
}
