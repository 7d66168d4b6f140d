//go:build extended

package cluster

import (
	"bytes"
	"log/slog"
	"sync/atomic"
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

// A logWatcher is called with each line of a log.
type logWatcher func(line []byte)

func (f logWatcher) Write(line []byte) (int, error) {
	f(line)
	return len(line), nil
}

// Two replicas wait for space, which appears just after the first has failed again.
func TestAFailedReplicaIsNotSkipped(t *testing.T) {
	var afterFailure atomic.Pointer[func()]
	watcher := logWatcher(func(line []byte) {
		if f := afterFailure.Load(); f != nil && bytes.Contains(line, []byte("cannot create a replica")) {
			(*f)()
		}
	})
	configure := func(c *Config) {
		placed(c)
		c.Splits = []string{"m"}
		c.Logger = slog.New(slog.NewTextHandler(watcher, nil))
	}
	simulate(t, 1, configure, func(t *testing.T, w *world) {
		w.start(4)
		s := w.at(1)
		require.NoError(t, s.Change(within(t, time.Minute), members(1, 2, 3, 4)...))
		keys := []string{"k", "x"}
		for _, key := range keys {
			require.NoError(t, s.Shards().Move(within(t, time.Minute), key, 1, 2, 3))
			_, err := kv.In[string](s, "").Put(within(t, time.Minute), key, "v")
			require.NoError(t, err)
		}
		w.settle(1, 2, 3, 4)

		disk := w.disks[4]
		disk.Limit(disk.Used())
		// This layout is balanced, so the shards stay.
		require.NoError(t, s.Shards().Move(within(t, time.Minute), "k", 1, 2, 4))
		require.NoError(t, s.Shards().Move(within(t, time.Minute), "x", 2, 3, 4))
		w.settle(1, 2, 3, 4)
		afterFailure.Store(new(func() { disk.Limit(0) }))

		time.Sleep(30 * time.Second) // virtual, and far less than ReplaceDead
		_, held := w.keysAt(4)
		require.Equal(t, len(keys), held)
	})
}
