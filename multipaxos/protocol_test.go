package multipaxos_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/raft"
)

var three = must(multipaxos.New(multipaxos.Config{Nodes: must(quorum.Majority(1, 2, 3))}))

func TestConfigurationErrorsAreListed(t *testing.T) {
	_, err := multipaxos.New(multipaxos.Config{
		MaxMessageBytes: -1, MaxInflightBytes: -2, MaxWaitingBytes: -3, MaxInflightEntries: 1<<20 + 1, ElectionTimeout: time.Second, HeartbeatInterval: time.Second,
	})
	for _, want := range []string{
		"multipaxos: configuration: there are no nodes", "MaxMessageBytes is -1", "MaxInflightBytes is -2", "MaxWaitingBytes is -3",
		"MaxInflightEntries is 1048577, expected at most 1048576", "HeartbeatInterval is 1s, expected less than ElectionTimeout, which is 1s",
	} {
		require.ErrorContains(t, err, want)
	}
	_, err = multipaxos.New(multipaxos.Config{Nodes: must(quorum.Majority(0, 1, 2))})
	require.ErrorContains(t, err, "node ID 0 is reserved")
	require.Equal(t, []machine.NodeID{1, 2, 3}, three.Nodes().Members())
}

func TestTheLargestMaxInflightEntriesIsValid(t *testing.T) {
	_, err := multipaxos.New(multipaxos.Config{Nodes: must(quorum.Majority(1)), MaxInflightEntries: 1 << 20})
	require.NoError(t, err)
}

// Followers that need the same entries share one Accept message.
func TestAllocationsOfAHeartbeatDoNotGrowWithTheFollowers(t *testing.T) {
	allocations := func(nodes int) float64 {
		p := must(multipaxos.New(small(nodes, 2)))
		n := start(p, 1, p.Empty(1))
		n.elect(t, 2)
		var out machine.Output
		return testing.AllocsPerRun(100, func() {
			out.Reset()
			n.Step(machine.Fire{Timer: multipaxos.HeartbeatTimer}, &out)
		})
	}
	require.InDelta(t, allocations(2), allocations(3), 0)
}

func TestNodesOfNoClusterPanic(t *testing.T) {
	require.PanicsWithValue(t, "multipaxos: node 9 is not one of [1 2 3]", func() { three.Empty(9) })
	other := must(raft.New(raft.Config{Voters: []machine.NodeID{1}})).Empty(1)
	require.PanicsWithValue(t, "multipaxos: node 1 cannot recover from a *raft.Storage", func() { three.Recover(1, other, &machine.Output{}) })
}

func TestTimersRunAsConfigured(t *testing.T) {
	p := must(multipaxos.New(multipaxos.Config{Nodes: must(quorum.Majority(1)), ElectionTimeout: 3 * time.Second}))
	for timer, want := range map[multipaxos.Timer][2]time.Duration{
		multipaxos.ElectionTimer: {3 * time.Second, 6 * time.Second}, multipaxos.LeaderTimer: {3 * time.Second, 3 * time.Second},
		multipaxos.HeartbeatTimer: {300 * time.Millisecond, 300 * time.Millisecond}, multipaxos.QuorumTimer: {3 * time.Second, 3 * time.Second},
	} {
		least, most := p.Timeout(timer)
		require.Equal(t, want, [2]time.Duration{least, most}, "%v", timer)
	}
}

func ballot(round uint64, proposer machine.NodeID) paxos.Ballot {
	return paxos.Ballot{Round: round, Proposer: proposer}
}

// votes returns votes in a ballot for entries with these data.
func votes(b paxos.Ballot, first uint64, data ...string) multipaxos.Votes {
	v := multipaxos.Votes{Ballot: b, First: first}
	for _, d := range data {
		v.Entries = append(v.Entries, multipaxos.Entry{Ballot: b, Data: d})
	}
	return v
}

func TestStorageRefusesWhatCannotFollow(t *testing.T) {
	b, blob := ballot(2, 1), func(index uint64) machine.Blob { return machine.Blob{Index: index, Size: 9} }
	begin := []machine.Record{
		multipaxos.Promised{Ballot: b}, multipaxos.Voted{Votes: votes(b, 1, "a", "b", "c"), Chosen: 2}, multipaxos.Voted{Votes: votes(b, 5, "e"), Chosen: 2},
		multipaxos.Compact{Snapshot: blob(2), Base: 1}, multipaxos.Chunk{Snapshot: blob(7), Offset: 3},
	}
	for _, c := range []struct {
		name  string
		legal bool
		r     machine.Record
	}{
		{"a higher promise", true, multipaxos.Promised{Ballot: ballot(2, 2), Chosen: 3}},
		{"the same promise", false, multipaxos.Promised{Ballot: b, Chosen: 2}},
		{"a promise that forgets what is chosen", false, multipaxos.Promised{Ballot: ballot(3, 1), Chosen: 1}},
		{"a promise that knows a slot without a vote to be chosen", false, multipaxos.Promised{Ballot: ballot(3, 1), Chosen: 4}},
		{"votes for a gap, by which more is chosen", true, multipaxos.Voted{Votes: votes(b, 4, "d"), Chosen: 5}},
		{"votes that leave a gap", true, multipaxos.Voted{Votes: votes(b, 9, "i"), Chosen: 2}},
		{"votes in a lower ballot, as a summary has them", true, multipaxos.Voted{Votes: votes(ballot(1, 1), 4, "d"), Chosen: 2}},
		{"votes in a ballot that was not promised", false, multipaxos.Voted{Votes: votes(ballot(3, 1), 4, "d"), Chosen: 2}},
		{"votes in no ballot", false, multipaxos.Voted{Votes: votes(ballot(0, 0), 4, "d"), Chosen: 2}},
		{"votes for what is chosen", false, multipaxos.Voted{Votes: votes(b, 2, "x"), Chosen: 2}},
		{"no votes", false, multipaxos.Voted{Votes: votes(b, 4), Chosen: 2}},
		{"votes with a gap that is chosen", false, multipaxos.Voted{Votes: votes(b, 6, "f"), Chosen: 6}},
		{"votes that forget what is chosen", false, multipaxos.Voted{Votes: votes(b, 4, "d"), Chosen: 1}},
		{"votes far away", false, multipaxos.Voted{Votes: votes(b, 1<<40, "x"), Chosen: 2}},
		{"a later snapshot", true, multipaxos.Compact{Snapshot: blob(3), Base: 3}},
		{"a replaced snapshot", true, multipaxos.Compact{Snapshot: blob(2), Base: 2}},
		{"an older snapshot", false, multipaxos.Compact{Snapshot: blob(1), Base: 1}},
		{"a snapshot over a gap", false, multipaxos.Compact{Snapshot: blob(5), Base: 2}},
		{"a base after the snapshot", false, multipaxos.Compact{Snapshot: blob(3), Base: 4}},
		{"a base that comes back", false, multipaxos.Compact{Snapshot: blob(3), Base: 0}},
		{"the next chunk", true, multipaxos.Chunk{Snapshot: blob(7), Offset: 5}},
		{"a chunk of another snapshot", true, multipaxos.Chunk{Snapshot: blob(8), Offset: 1}},
		{"an old chunk", false, multipaxos.Chunk{Snapshot: blob(7), Offset: 3}},
		{"a chunk that is the last", false, multipaxos.Chunk{Snapshot: blob(7), Offset: 9}},
		{"an installed snapshot", true, multipaxos.Install{Snapshot: blob(7)}},
		{"an installed snapshot that is older", false, multipaxos.Install{Snapshot: blob(2)}},
		{"a record of Raft", false, raft.HardState{Term: 9}},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := three.Empty(1)
			for _, r := range begin {
				require.NoError(t, s.Add(r))
			}
			before := s.AppendTo(nil)
			err := s.Add(c.r)
			if c.legal {
				require.NoError(t, err)
				require.NotEqual(t, before, s.AppendTo(nil))
				return
			}
			require.ErrorContains(t, err, "multipaxos: storage: ")
			require.Equal(t, before, s.AppendTo(nil), "nothing has changed")
		})
	}
}

// TestSeededNodesContinueAfterTheirSnapshot: the records of Seed are the storage of
// a cluster that begins with a backup.
func TestSeededNodesContinueAfterTheirSnapshot(t *testing.T) {
	s, backup := three.Empty(2), machine.Blob{Index: 7, Size: 3, Handle: 1}
	for _, r := range three.Seed(backup, 5) {
		require.NoError(t, s.Add(r))
	}
	var out machine.Output
	n := three.Recover(2, s, &out).(*multipaxos.Node)
	state := n.State()
	require.Equal(t, []uint64{5, 7, 7, 5}, []uint64{state.Term, state.Committed, state.Last, state.LastTerm})
	require.Equal(t, backup, state.Snapshot)
	require.Equal(t, []machine.Apply{{Command: multipaxos.RestoreSnapshot{Snapshot: backup}}}, out.Applies)
}
