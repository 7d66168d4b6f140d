package client

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

func TestAnUpdateKeepsTheLeaseOrIsRefused(t *testing.T) {
	run(t, replicated.Raft, func(ctx context.Context, t *testing.T, c *cluster) {
		s := c.stores[1]
		lease, err := s.Lease(ctx, 10*time.Second)
		require.NoError(t, err)
		counts := kv.In[int](s.Strong(), "")
		keys := []string{"a", "z"}
		for _, key := range keys {
			_, err := counts.WithLease(lease.ID()).Put(ctx, key, 1)
			require.NoError(t, err)
		}

		increment := func(n int) (int, error) { return n + 1, nil }
		_, err = counts.Update(ctx, "a", increment)
		require.NoError(t, err)
		updateAnd := func(more func(*kv.Txn) error) error {
			return s.Txn(ctx, func(txn *kv.Txn) error {
				_, err := counts.In(txn).Update(ctx, "a", increment)
				return errors.Join(err, more(txn))
			})
		}
		require.NoError(t, updateAnd(func(*kv.Txn) error { return nil }))

		err = updateAnd(func(txn *kv.Txn) error { return txn.Delete("z") })
		require.ErrorIs(t, err, ErrSeveralShards)
		require.ErrorIs(t, err, replicated.ErrNotApplied)
		err = updateAnd(func(txn *kv.Txn) error {
			_, err := txn.Value(ctx, "z")
			return err
		})
		require.ErrorIs(t, err, ErrSeveralShards)
		require.Equal(t, map[string]string{"a": "3", "z": "1"}, contents(ctx, t, s))

		require.NoError(t, lease.Revoke(ctx))
		require.Empty(t, contents(ctx, t, s))
	})
}
