package client

import (
	"bytes"
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestScenarioH44_RevisionsOfShardsNeverGoBack(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		both := kv.Txn{Then: []kv.Op{kv.Put("a", "1"), kv.Put("x", "1")}}
		revision := func(s *Store) uint64 {
			_, err := s.Strong().Txn(ctx, both)
			require.NoError(t, err)
			a, err := s.Strong().Get(ctx, kv.Get(kv.Span{Key: "x"}), 0)
			require.NoError(t, err)
			return a.Results[0].Pairs[0].ModRevision
		}
		old := c.dial(ctx)
		revision(c.stores[1])
		c.errands(ctx, 1)
		c.crash(1)
		revision(c.stores[2])
		lost := revision(c.stores[2])
		c.crash(2)
		c.crash(3)

		require.NoError(t, replicated.Recover(replicated.Config{Folder: c.disks[1].Folder()}))
		var err error
		c.servers[1], err = replicated.Open(replicated.Config{
			ID: 1, Peers: replicated.Peers{1: "node1:7000"}, SegmentBytes: 1 << 18, Folder: c.disks[1].Folder(), Network: c.network.Host(replicatedtest.Host(1)),
		})
		require.NoError(t, err)
		c.stores[1], err = Start(ctx, c.servers[1], c.config)
		require.NoError(t, err)
		for _, err := range c.stores[1].Strong().Watch(ctx, kv.Span{Key: "x"}, lost+1) {
			require.ErrorIs(t, err, kv.ErrCompacted)
		}
		require.NoError(t, c.stores[1].View(ctx, func(t *kv.Txn) error { // before any write
			_, err := t.Value(ctx, "a")
			if err == nil {
				_, err = t.Value(ctx, "x")
			}
			return err
		}))
		require.Greater(t, revision(c.stores[1]), lost)

		eventually(t, func() bool { return old.Err() != nil })
		require.ErrorIs(t, putKey(ctx, old, "a"), errRestored)

		var snapshot bytes.Buffer
		_, err = c.stores[1].replicaOf(2).Snapshot().WriteTo(&snapshot)
		require.NoError(t, err)
		require.NoError(t, newReplica().Restore(&snapshot))
	})
}
