package client

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

// No helper runs, so only the store that has committed can clean up.
func TestDelayedCleanup(t *testing.T) {
	runWithTimeout(t, nil, time.Hour, func(ctx context.Context, t *testing.T, c *cluster) {
		s := c.stores[1]
		delayed := func() bool { // takes no virtual time
			synctest.Wait()
			s.mu.Lock()
			defer s.mu.Unlock()
			return s.untidy[2] != nil
		}
		commit := func() {
			require.NoError(t, s.Txn(ctx, func(txn *kv.Txn) error { return add(ctx, txn, 1, "a", "x") }))
			require.True(t, delayed())
		}
		clean := func() {
			s.chores.Wait(s.rt)
			require.Empty(t, c.errands(ctx, 2))
		}

		commit()
		time.Sleep(cleanupDelay)
		require.False(t, delayed(), "on an idle store")
		clean()

		done := make(chan error)
		commit()
		go func() { done <- s.Txn(ctx, func(txn *kv.Txn) error { return txn.Put("y", "") }) }()
		require.False(t, delayed(), "after a write to the shard")
		require.NoError(t, <-done)
		clean()

		commit()
		require.Error(t, s.Txn(limited(t, time.Microsecond), func(txn *kv.Txn) error { return txn.Put("y", "") }))
		require.False(t, delayed(), "after a write that was canceled")
		clean()

		commit()
		go func() { done <- s.replicaOf(2).until(ctx, func(s *shard.State) bool { return valueAt(s, "x") == "4" }) }()
		require.False(t, delayed(), "while a call waits for the shard")
		require.NoError(t, <-done)
		clean()

		commit()
		require.NoError(t, s.Close(ctx))
		require.Empty(t, c.errands(ctx, 2), "after Close")

		c.stop(1)
		c.start(1)
		s = c.stores[1]
		commit()
		go func() { done <- s.Txn(ctx, func(txn *kv.Txn) error { return txn.Put("y", "") }) }()
		require.False(t, delayed())
		require.NoError(t, s.Close(ctx))
		t.Log("the write may fail:", <-done)
		require.Empty(t, c.errands(ctx, 2), "after Close during the write")
	})
}

func valueAt(s *shard.State, key string) string {
	return s.Keys().Get(kv.Get(kv.Span{Key: key})).Results[0].Pairs[0].Value
}
