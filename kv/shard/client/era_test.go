package client

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

// advanceShard advances the shard of a key, and returns its era.
func advanceShard(ctx context.Context, t *testing.T, s *Store, key string, era uint64) uint64 {
	t.Helper()
	table := s.table.Load()
	a, err := s.send(ctx, shard.Request{Shard: table.numbers[table.splits.Of(key)], Command: shard.Advance{Era: era}})
	require.NoError(t, err)
	require.Equal(t, shard.Done, a.Outcome)
	return a.Era
}

func TestCallsNeedOnlyTheirOwnShards(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		s := c.leader
		c.crash(c.learners[0])
		c.crash(c.learners[1])
		_, err := s.Snapshot(limited(t, 3*time.Second))
		require.ErrorIs(t, err, context.DeadlineExceeded)
		require.Equal(t, uint64(seriesLength), advanceShard(ctx, t, s, "a", 0), "the snapshot has not begun")

		advanceShard(ctx, t, s, "a", seriesLength+1) // as if it had begun just before the failure
		eventually(t, func() bool { return putKey(limited(t, 100*time.Millisecond), s, "a") == nil })
		require.Equal(t, uint64(2*seriesLength), advanceShard(ctx, t, s, "a", 0), "it is canceled")
		require.NoError(t, putKey(ctx, c.dial(ctx), "a"))

		runs := 0
		require.NoError(t, s.View(ctx, func(txn *kv.Txn) error {
			_, err := txn.Value(ctx, "a")
			require.NoError(t, err)
			if runs++; runs == 1 {
				require.NoError(t, putKey(ctx, s, "a"))
			}
			_, err = txn.Value(ctx, "a")
			return err
		}))
		require.Equal(t, 2, runs)
	})
}

// The snapshot would have the second put without the first.
func TestACanceledSnapshotIsNeverRead(t *testing.T) {
	for _, era := range []uint64{1, seriesLength + 1} {
		run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
			s, next := c.stores[1], seriesStart(era)+seriesLength
			advanceShard(ctx, t, s, "a", next)
			require.NoError(t, putKey(ctx, c.stores[2], "a"))
			require.NoError(t, putKey(ctx, c.stores[3], "z"))

			require.ErrorIs(t, s.beginSnapshot(ctx, era), errNoSnapshot)
			_, _, err := s.node.pinAll(ctx, era)
			require.ErrorIs(t, err, errNoSnapshot)
			plain := shard.Request{Shard: 2, Command: shard.Recall{Span: kv.Span{Key: "z"}, Era: era}}
			_, err = s.node.serve(ctx, plain.AppendTo([]byte{callAsk}))
			require.ErrorContains(t, err, "has not confirmed")

			require.NoError(t, s.beginSnapshot(ctx, next+1))
			require.ErrorIs(t, s.confirm(ctx, era), errNoSnapshot)
		})
	}
}
