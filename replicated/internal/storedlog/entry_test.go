package storedlog

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm"
)

func TestARangeOfACompactedLog(t *testing.T) {
	encoded := func(e rsm.Entry) raft.Entry { return raft.Entry{Term: 2, Data: string(e.AppendTo(nil))} }
	storage := &raft.Storage{}
	require.NoError(t, storage.Add(raft.HardState{Term: 2}))
	require.NoError(t, storage.Add(raft.Append{Entries: []raft.Entry{
		{Term: 1, Kind: raft.NoOp},
		{Term: 2, Kind: raft.NoOp},
		encoded(rsm.Register{}),
		encoded(rsm.Command{Session: 3, Seq: 1, Data: "a"}),
		encoded(rsm.RequireVersion{Version: 4}),
		{Term: 2, Kind: raft.Withheld},
		{Term: 2, Data: "\xffverify"},
		{Term: 2, Data: "?"},
	}}))
	require.NoError(t, storage.Add(raft.Compact{Snapshot: raft.SnapshotMeta{Index: 3, Term: 2}, Base: 1}))
	log, err := Of(storage)
	require.NoError(t, err)

	entries, err := log.Range(0, 0)
	require.NoError(t, err)
	require.Equal(t, []Entry{
		{Index: 2, Term: 2, Committed: true, Kind: "no-op"},
		{Index: 3, Term: 2, Committed: true, Kind: "session", Session: 3},
		{Index: 4, Term: 2, Kind: "command", Session: 3, Seq: 1, Data: []byte("a")},
		{Index: 5, Term: 2, Kind: "version", Detail: "require version 4"},
		{Index: 6, Term: 2, Kind: "withheld"},
		{Index: 7, Term: 2, Kind: "control", Data: []byte("\xffverify")},
		{Index: 8, Term: 2, Kind: "malformed", Data: []byte("?")},
	}, entries)

	one, err := log.Range(2, 2)
	require.NoError(t, err)
	require.Equal(t, entries[:1], one)
	for _, r := range [][2]uint64{{1, 0}, {1, 5}, {0, 1}} {
		_, err = log.Range(r[0], r[1])
		require.ErrorContains(t, err, "index 1 was compacted into the snapshot at index 3: this log has the indexes 2 to 8")
	}
}

func TestVotesAfterAGapAreListed(t *testing.T) {
	ballot := paxos.Ballot{Round: 5, Proposer: 1}
	vote := func(index uint64) multipaxos.Votes {
		return multipaxos.Votes{Ballot: ballot, First: index, Entries: make([]multipaxos.Entry, 1)}
	}
	storage := &multipaxos.Storage{}
	require.NoError(t, storage.Add(multipaxos.Promised{Ballot: ballot}))
	require.NoError(t, storage.Add(multipaxos.Voted{Votes: vote(1)}))
	require.NoError(t, storage.Add(multipaxos.Voted{Votes: vote(3), Chosen: 1}))
	log, err := Of(storage)
	require.NoError(t, err)

	entries, err := log.Range(1, 3)
	require.NoError(t, err)
	require.Equal(t, []Entry{
		{Index: 1, Term: 5, Committed: true, Kind: "no-op"},
		{Index: 3, Term: 5, Kind: "no-op"},
	}, entries)
	_, err = log.Range(2, 2)
	require.ErrorContains(t, err, "no entry from index 2 to 2")
}
