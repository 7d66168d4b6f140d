package raft_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/raft"
)

func TestAGrowingLogCopiesEachEntryAtMostTwiceOnAverage(t *testing.T) {
	const entries = 50_000
	var s raft.Storage
	require.NoError(t, s.Add(raft.HardState{Term: 1}))
	last := raft.Index(0)
	// fill appends n entries, and returns how many entries the log has copied.
	fill := func(n int) (copied int) {
		for range n {
			before := s.Entries()
			require.NoError(t, s.Add(raft.Append{PrevIndex: last, Entries: []raft.Entry{{Term: 1}}}))
			last++
			// Entries shares the log's memory, so a copy shows as a new address.
			if len(before) > 0 && &before[0] != &s.Entries()[0] {
				copied += len(before)
			}
		}
		return copied
	}
	require.LessOrEqual(t, fill(entries), 2*entries)

	snapshot := raft.SnapshotMeta{Index: last, Term: 1, Size: 1}
	require.NoError(t, s.Add(raft.Compact{Snapshot: snapshot, Base: last}))
	require.Zero(t, fill(entries+entries/10), "the next snapshot may come a little later than the last one")
}
