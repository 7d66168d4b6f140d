package client

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

func TestHelpComesThoughTheLogsAreSlowerThanTheTimeout(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		c.config.Timeout = time.Millisecond
		for _, id := range nodes {
			c.stop(id)
			c.start(id)
			require.NoError(t, c.stores[id].ready(ctx))
		}
		die(ctx, t, c.stores[1], 1, "a", "x")
		require.Empty(t, contents(limited(t, time.Second), t, c.stores[2]))
	})
}

func TestHelpComesThoughAnotherShardHasNoMajority(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		die(ctx, t, c.stores[1], 1, "a", "x")
		die(ctx, t, c.stores[1], 1, "i", "y")
		for _, id := range nodes[1:] {
			_ = c.stores[id].Nodes()[0].Close(limited(t, 0))
		}
		c.crash(3)
		c.stores[2].end() // so that only node 1 helps
		a, err := c.stores[1].Strong().Get(limited(t, 20*time.Second), kv.Get(kv.Span{Key: "y"}), 0)
		require.NoError(t, err)
		require.Empty(t, a.Results[0].Pairs)
	})
}

func TestAFunctionThatOutlivesItsContextLosesItsClaims(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		put := func(txn *kv.Txn) error { return txn.Put("a", "7") }
		runs, meanwhile := 0, errors.New("there was no second run")
		err := c.stores[1].Txn(limited(t, time.Second), func(txn *kv.Txn) error {
			runs++
			err := add(ctx, txn, 1, "a")
			meanwhile = c.stores[2].Txn(limited(t, 20*time.Second), put) // in the second run it waits for this one
			return err
		})
		require.ErrorIs(t, err, replicated.ErrNotApplied)
		require.Equal(t, 2, runs)
		require.NoError(t, meanwhile)
	})
}

// Callers whose time is too short for a commit have other keys in the same shards.
func TestCallersWhoGiveUpStarveNobody(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		put := func(key string) func(*kv.Txn) error {
			return func(txn *kv.Txn) error { return errors.Join(txn.Put("a"+key, ""), txn.Put("x"+key, "")) }
		}
		for _, id := range nodes {
			require.NoError(t, c.stores[id].Txn(ctx, put(""))) // which opens sessions
		}
		var over atomic.Bool
		var hasty sync.WaitGroup
		defer hasty.Wait()
		defer over.Store(true)
		for _, id := range nodes {
			hasty.Go(func() {
				for i := 0; !over.Load(); i++ {
					_ = c.stores[id].Txn(limited(t, time.Millisecond), put(fmt.Sprint(id, "/", i)))
				}
			})
		}
		for _, id := range nodes {
			require.NoError(t, c.stores[id].Txn(limited(t, time.Second), put("")))
		}
	})
}
