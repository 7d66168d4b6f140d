//go:build extended

package client

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

func TestAWriteToAFullShardWaitsForItsSplit(t *testing.T) {
	runHandoffs(t, func(ctx context.Context, t *testing.T, c *cluster) {
		s, large, write := c.stores[1], strings.Repeat("x", 200_000), kv.Put("c", strings.Repeat("x", 5000))
		require.NoError(t, execute(ctx, s, kv.Put("a", large), kv.Put("b", large)))
		require.NoError(t, s.Resize(ctx, kv.Limits{Total: 404_000, History: 1000}))
		began := time.Now()
		require.ErrorIs(t, execute(ctx, s, write), kv.ErrFull)
		require.Less(t, time.Since(began), time.Second, "there is no handoff to wait for")

		c.limitBandwidth(100_000)
		split := make(chan error, 1)
		go func() { split <- s.Split(ctx, "b") }()
		_, err := s.tableWhen(ctx, func(t *table) bool { return len(t.Handoffs) > 0 })
		require.NoError(t, err)
		require.NoError(t, execute(ctx, s, write))
		require.NoError(t, <-split)
	})
}

func TestACopyOutlastsItsTimeoutAtAConnectedTarget(t *testing.T) {
	runHandoffs(t, func(ctx context.Context, t *testing.T, c *cluster) {
		s := c.stores[1]
		contents(ctx, t, s) // waits until the shards have thawed
		serving := s.table.Load().Serving
		copies, to := &copier{node: s.node, source: s.replicaOf(serving[1].Number)}, &serving[0]
		large := shard.Commit{Part: shard.Part{Txn: kv.Txn{Then: []kv.Op{kv.Put("a", strings.Repeat("x", 3<<20))}}}}
		c.limitBandwidth(300_000)
		began := time.Now()
		require.NoError(t, copies.must(to, large, 0))
		require.Greater(t, time.Since(began), copies.timeout(0))

		c.stop(2)
		c.stop(3)
		began = time.Now()
		require.ErrorIs(t, copies.must(to, shard.Create{Shard: to.Number, Span: to.Span}, 0), context.DeadlineExceeded)
		require.Less(t, time.Since(began), 2*copies.timeout(0))
	})
}

func TestAFullShardRefusesALargeWriteWithoutReplicatingIt(t *testing.T) {
	runHandoffs(t, func(ctx context.Context, t *testing.T, c *cluster) {
		s, large := c.stores[1], strings.Repeat("x", 200_000)
		require.NoError(t, s.Resize(ctx, kv.Limits{Total: 500_000, History: 450_000}))
		for _, key := range []string{"a", "a", "b"} { // the history makes room
			require.NoError(t, execute(ctx, s, kv.Put(key, large)))
		}
		contents(ctx, t, s) // the local replica catches up
		c.limitBandwidth(70_000)
		began := time.Now()
		a, err := s.Strong().Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put("c", large)}})
		require.ErrorIs(t, err, kv.ErrFull)
		require.Equal(t, kv.Full, a.Outcome)
		require.Less(t, time.Since(began), time.Second)
	})
}
