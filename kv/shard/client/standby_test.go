package client

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/recovery"
)

// abandonPrepared leaves the key "z" of shard 2 locked, and returns a standby.
func abandonPrepared(ctx context.Context, t *testing.T, c *cluster) *Store {
	t.Helper()
	primary, _ := c.stores[1].replicaOf(2).node.Leader()
	s := c.stores[primary]
	d := s.begin(false)
	d.Commit(&kv.Txn{Then: []kv.Op{kv.Put("a", "1"), kv.Put("z", "1")}}, func(i int) uint64 { return s.replicaOf(i).epoch.Load() })
	answers, err := s.sendAll(ctx, d.Requests)
	require.NoError(t, err)
	d.Hear(answers)
	require.Equal(t, shard.Committing, d.Stage)
	return c.stores[primary%3+1]
}

func TestBlockedReadAtAColdStandbySeesTheEndOfTheTransaction(t *testing.T) {
	run(t, recovery.Replay.Log(nil), func(ctx context.Context, t *testing.T, c *cluster) {
		standby := abandonPrepared(ctx, t, c)
		_, err := standby.Strong().Txn(limited(t, 30*time.Second), kv.Txn{Then: []kv.Op{kv.Get(kv.Prefix("z"))}})
		require.NoError(t, err)
	})
}

func TestColdStandbyPinsAnEraThatAnotherNodeHasBegun(t *testing.T) {
	run(t, recovery.Replay.Log(nil), func(ctx context.Context, t *testing.T, c *cluster) {
		primary, _ := c.stores[1].replicaOf(2).node.Leader()
		_, err := c.stores[primary].Strong().Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put("z", "1")}})
		require.NoError(t, err)
		standby := c.stores[primary%3+1]
		require.NoError(t, standby.replicaOf(2).catchUp(ctx))

		const era = 5
		_, err = c.stores[primary].replicaOf(2).do(ctx, shard.Advance{Era: era})
		require.NoError(t, err)
		_, err = standby.node.pin(ctx, 2, era)
		require.NoError(t, err)
	})
}
