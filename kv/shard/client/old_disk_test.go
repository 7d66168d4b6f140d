package client

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

func TestAnOldDiskCatchesUpAfterARepair(t *testing.T) {
	run(t, replicated.Raft, func(ctx context.Context, t *testing.T, c *cluster) {
		c.stop(3)
		old, err := corrupt.Read(c.disks[3].Folder())
		require.NoError(t, err)
		c.start(3)
		require.NoError(t, c.stores[1].Txn(ctx, func(txn *kv.Txn) error { return add(ctx, txn, 1, "a", "i", "q") }))
		time.Sleep(10 * time.Second) // virtual: all nodes have all entries
		for _, id := range nodes {
			c.stop(id)
		}
		c.disks[3] = disktest.New(3)
		require.NoError(t, old.Write(c.disks[3].Folder()))
		require.NoError(t, replicated.Repair(replicated.Config{Folder: c.disks[3].Folder(), Log: replicated.Raft}))
		for _, id := range nodes {
			c.start(id)
		}
		require.Equal(t, map[string]string{"a": "1", "i": "1", "q": "1"}, contents(ctx, t, c.stores[3]))
	})
}
