package client

import (
	"bytes"
	"context"
	"errors"
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

func requireNoBackup(ctx context.Context, t *testing.T, s *Store) {
	t.Helper()
	for _, node := range s.Nodes() {
		var backup bytes.Buffer
		err := node.Backup(ctx, &backup)
		require.ErrorIs(t, err, errors.ErrUnsupported)
		require.ErrorContains(t, err, "only one part of a sharded store")
		require.Zero(t, backup.Len())
	}
}

// renew replaces the store by an empty one with another configuration.
func (c *cluster) renew(config Config) {
	c.config = config
	for _, id := range nodes {
		c.stop(id)
	}
	for _, id := range nodes {
		c.disks[id] = disktest.New(uint64(id))
		c.start(id)
	}
}

func TestOneOfSeveralShardsHasNoBackup(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		requireNoBackup(ctx, t, c.stores[1])
	})
}

func TestAStoreOfOneShardIsBackedUpAndRestored(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		c.renew(Config{})
		require.NoError(t, putKey(ctx, c.stores[1], "a"))
		var backup bytes.Buffer
		require.NoError(t, c.stores[1].Nodes()[0].Backup(ctx, &backup))

		for _, id := range nodes {
			c.stop(id)
		}
		for _, id := range nodes {
			c.disks[id] = disktest.New(uint64(id))
			config := replicated.Config{ID: id, Peers: c.peers, SegmentBytes: 1 << 18, Folder: c.disks[id].Folder()}
			require.NoError(t, replicated.Restore(config, bytes.NewReader(backup.Bytes())))
			c.start(id)
		}
		got, err := c.stores[1].Strong().Get(ctx, kv.Get(kv.Span{Key: "a"}), 0)
		require.NoError(t, err)
		require.Len(t, got.Results[0].Pairs, 1)
	})
}

func TestASplitEndsTheBackupsOfAStore(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		c.renew(Config{Placement: Placement{ReplicationFactor: 3, ShardBytes: -1}})
		s := c.stores[1]
		require.NoError(t, putKey(ctx, s, "a"))
		eventually(t, func() bool { return s.Layout().Version > 0 })
		require.NoError(t, s.Nodes()[0].Backup(ctx, io.Discard))

		require.NoError(t, s.Split(ctx, "m"))
		requireNoBackup(ctx, t, s)
	})
}
