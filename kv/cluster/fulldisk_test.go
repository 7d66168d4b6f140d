package cluster

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// A shard moves to a node whose disk is full until the map has settled.
func TestAReplicaIsCreatedOnceTheDiskHasSpace(t *testing.T) {
	simulate(t, 1, placed, func(t *testing.T, w *world) {
		w.start(4)
		s := w.at(1)
		require.NoError(t, s.Change(within(t, time.Minute), members(1, 2, 3, 4)...))
		require.NoError(t, s.Shards().Move(within(t, time.Minute), "k", 1, 2, 3))
		_, err := kv.In[string](s, "").Put(within(t, time.Minute), "k", "v")
		require.NoError(t, err)
		w.settle(1, 2, 3, 4)

		w.disks[4].Limit(w.disks[4].Used())
		require.NoError(t, s.Shards().Move(within(t, time.Minute), "k", 1, 2, 4))
		w.settle(1, 2, 3, 4)
		w.disks[4].Limit(0)

		time.Sleep(30 * time.Second) // virtual, and far less than ReplaceDead
		_, keys := w.keysAt(4)
		require.Equal(t, 1, keys)
	})
}
