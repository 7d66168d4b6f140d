//go:build extended

package rafttest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

func TestConfigurationErrors(t *testing.T) {
	for want, c := range map[string]raftmodel.Config{
		"rafttest: x: there are no nodes":            {Name: "x"},
		"rafttest: raft: Commands is -1":             {Nodes: 1, Commands: -1},
		"there are 10 commands, expected less":       {Nodes: 1, Commands: 10},
		"there are 1 sessions, expected one for":     {Nodes: 1, Commands: 2, Sessions: []int{1}},
		"Crashing: unknown node 7":                   {Nodes: 3, Crashing: ids(1, 7)},
		"Readers: unknown node 0":                    {Nodes: 3, Readers: ids(0)},
		"Disks: unknown node 4":                      {Nodes: 3, Disks: disks{4: nil}},
		"the disk of node 2: raft: storage: entries": {Nodes: 3, Disks: disks{2: {raft.Append{PrevIndex: 1}}}},
	} {
		_, err := raftmodel.System(c)
		require.ErrorContains(t, err, want)
	}
	_, err := Workload{}.System()
	require.ErrorContains(t, err, "expected at least 1 of each")
}

// TestOnlySpecifiedSystemsHaveAnAbstraction: the refinement map would be wrong
// for other systems.
func TestOnlySpecifiedSystemsHaveAnAbstraction(t *testing.T) {
	require.NotNil(t, built(t, raftmodel.Config{Nodes: 1}).Abstraction)
	require.Nil(t, built(t, raftmodel.Config{Nodes: 1, Network: explore.Once}).Abstraction)
}

func TestConfigSaysWhatItIs(t *testing.T) {
	require.Equal(t, "1 node, terms to 0, no crashes, unreliable network", raftmodel.Config{Nodes: 1}.String())
	text := raftmodel.Config{
		Nodes: 3, MaxTerm: 2, Campaigning: ids(1), PreVote: ids(1, 2), CheckQuorum: all, Heartbeats: true, LeaderTimeouts: true,
		Commands: 2, Attempts: 3, Reads: 1, Readers: ids(2), Snapshotting: ids(3), Disks: lagging(), Crashes: 2, Crashing: ids(3),
	}.String()
	for _, part := range []string{
		"3 nodes, terms to 2, campaigning [1], pre-vote at [1 2], check-quorum at [1 2 3], heartbeats, leader timeouts", "2 commands, 3 attempts each",
		"1 read, reads at [2]", "snapshots at [3]", "3 preloaded disks, 2 crashes of [3], unreliable network",
	} {
		require.Contains(t, text, part)
	}
	require.Contains(t, raftmodel.Config{Nodes: 1, Crashes: 1}.String(), "1 crash of any node")
}

// TestGuards: events beyond the bounds do not happen.
func TestGuards(t *testing.T) {
	c := raftmodel.Config{Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Reads: 2, Readers: ids(1)}
	s := built(t, c)
	w, _ := s.Initial()
	names := func() []string {
		var all []string
		for _, next := range s.Transitions(w) {
			all = append(all, next.Event.String())
		}
		return all
	}
	require.Contains(t, names(), "fire election timer at 1")
	require.NotContains(t, names(), "fire election timer at 2", "it does not campaign")
	w = do(t, s, w, "fire election timer at 1")
	require.NotContains(t, names(), "fire election timer at 1", "the terms have run out")
	for _, name := range []string{"persist 1", "deliver vote request, term 1, log to 0:0 at 2 from 1", "persist 2", "deliver vote yes, term 1 at 1 from 2"} {
		w = do(t, s, w, name)
	}
	require.True(t, raftmodel.Leads(w.Nodes[0]))
	require.NotContains(t, names(), "fire heartbeat timer at 1")
	require.NotContains(t, names(), "ask read at 1, request 1", "the rounds have run out")
}

// TestDisks: nodes begin with the records on their disks. Changes to the
// storage of one world do not affect the next one.
func TestDisks(t *testing.T) {
	s := built(t, raftmodel.Config{Nodes: 3, Disks: lagging(), Committed: []raft.Entry{raftmodel.NoOpEntry(1), raftmodel.NoOpEntry(2)}})
	for range 2 {
		w, _ := s.Initial()
		first := raftmodel.NodeOf(w.Nodes[0])
		require.EqualValues(t, 2, first.Commit(), "of the snapshot")
		require.EqualValues(t, 2, w.Ghost.(*raftmodel.Ghost).Applied[0])
		require.EqualValues(t, 2, w.Ghost.(*raftmodel.Ghost).Committed.Len())
		storage := raftmodel.StorageOf(w.Nodes[0])
		require.NoError(t, storage.Add(raft.HardState{Term: 9, VotedFor: machine.NodeID(1)}))
	}
	w, _ := s.Initial()
	require.EqualValues(t, 2, raftmodel.StorageOf(w.Nodes[0]).Term())
	property, why := s.Broken(w)
	require.NoError(t, why, property)
}
