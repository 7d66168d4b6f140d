package pebblestore

import (
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// Nothing is ever written into the range of an old file of changes, and its
// tombstones are too small to cause a compaction.
func TestFilesOfSweptChangesAreRemoved(t *testing.T) {
	db, state := open(t, vfs.NewMem(), 0)
	t.Cleanup(func() { require.NoError(t, db.Close()) })
	put := func(n int) (revision uint64) {
		for range n {
			revision = do(t, state, then(kv.Put("a", "b"))).Revision
		}
		return revision
	}
	put(100)
	require.NoError(t, db.Commit(nil, ""))
	require.NoError(t, db.Defragment(t.Context())) // moves the changes to the last level
	levels, err := db.pebble.SSTables()
	require.NoError(t, err)
	last := len(levels) - 1
	i := slices.IndexFunc(levels[last], func(f pebble.SSTableInfo) bool { return f.Smallest.UserKey[prefixLength-1] == tableChanges })
	require.NotEqual(t, -1, i)
	old := levels[last][i].FileNum

	// The changes from the compacted revision on must stay.
	const kept = 10
	compacted := put(rangeInterval)
	put(kept - 1)
	do(t, state, kv.Compact{Revision: compacted})
	require.NoError(t, db.Commit(nil, ""))
	require.NoError(t, db.Sweep(t.Context()))
	require.NoError(t, db.Sync())

	require.EventuallyWithT(t, func(t *assert.CollectT) {
		levels, err := db.pebble.SSTables()
		require.NoError(t, err)
		require.False(t, slices.ContainsFunc(levels[last], func(f pebble.SSTableInfo) bool { return f.FileNum == old }))
	}, 20*time.Second, 10*time.Millisecond)
	require.Equal(t, kept, census(db)[string(tableChanges)])
}
