//go:build extended

package client

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// requireMostlyRejected makes a call several times. One call would not do: an overloaded
// node still admits those that find its queue short, here about one in a hundred.
func requireMostlyRejected(t *testing.T, what string, call func() error) {
	t.Helper()
	const calls = 20
	var rejected atomic.Int64
	var callers sync.WaitGroup
	for range calls {
		callers.Go(func() {
			if errors.Is(call(), replicated.ErrOverloaded) {
				rejected.Add(1)
			}
		})
		time.Sleep(100 * time.Millisecond) // virtual
	}
	callers.Wait()
	require.Greater(t, rejected.Load(), int64(calls/2), "%s: rejections in %d calls", what, calls)
}

// A prepared transaction blocks its keys until it has ended in all shards.
func TestOverloadDoesNotRejectTheEndOfATransaction(t *testing.T) {
	runWithTimeout(t, nil, 10*time.Second, func(ctx context.Context, t *testing.T, c *cluster) {
		s := c.stores[1]
		d := s.begin(false)
		d.Commit(&kv.Txn{Then: []kv.Op{kv.Put("a", "1"), kv.Put("z", "1")}}, func(i int) uint64 { return s.replicaOf(i).epoch.Load() })
		answers, err := s.sendAll(ctx, d.Requests)
		require.NoError(t, err)
		d.Hear(answers)
		require.Equal(t, shard.Committing, d.Stage)

		for _, from := range nodes {
			for _, to := range nodes {
				c.network.Slow(replicatedtest.Host(from), replicatedtest.Host(to), 50_000)
			}
		}
		node := s.replicaOf(0).node
		load, stop := context.WithCancel(t.Context())
		var callers sync.WaitGroup
		defer callers.Wait()
		defer stop()
		for range 300 {
			callers.Go(func() {
				for load.Err() == nil {
					_, _ = node.Do(load, strings.Repeat("?", 500))
				}
			})
		}
		// The queue is an overload once calls have waited in vain, as some of these do.
		callers.Go(func() {
			for load.Err() == nil {
				ctx := limited(t, 10*time.Second)
				callers.Go(func() { _, _ = node.Do(ctx, strings.Repeat("?", 500)) })
				time.Sleep(2 * time.Millisecond) // virtual
			}
		})
		time.Sleep(15 * time.Second) // virtual
		requireMostlyRejected(t, "a plain command", func() error {
			_, err := node.Do(limited(t, 10*time.Second), "?")
			return err
		})
		requireMostlyRejected(t, "a commit in one shard, which holds no locks", func() error {
			return putKey(limited(t, 2*time.Second), s, "b")
		})

		require.NoError(t, d.drive(limited(t, 10*time.Second)))
		began := time.Now()
		s.try([]shard.Request{{Shard: 0, Command: shard.Renew{ID: d.ID}}})
		assert.Greater(t, time.Since(began), 100*time.Millisecond, "the renewal has waited its turn")
	})
}

func TestALeaseGetsFurtherKeysBehindAQueueThatIsLongerThanItsTTL(t *testing.T) {
	const ttl = 10 * time.Second // even a renewal waits for the commands that fill the slow links
	runWithTimeout(t, nil, 10*time.Second, func(ctx context.Context, t *testing.T, c *cluster) {
		s := c.stores[1]
		lease, err := s.Lease(t.Context(), ttl)
		require.NoError(t, err)
		attach := func(ctx context.Context, key string) error {
			put := kv.Put(key, "1")
			put.Lease = lease.ID()
			return s.attach(ctx, &kv.Txn{Then: []kv.Op{put}})
		}
		require.NoError(t, attach(ctx, "a"))

		for _, from := range nodes {
			for _, to := range nodes {
				c.network.Slow(replicatedtest.Host(from), replicatedtest.Host(to), 50_000)
			}
		}
		load, stop := context.WithCancel(t.Context())
		var callers sync.WaitGroup
		defer callers.Wait()
		defer stop()
		for range 1500 {
			callers.Go(func() {
				for load.Err() == nil {
					_, _ = s.replicaOf(0).node.Do(load, strings.Repeat("?", 500))
				}
			})
		}
		time.Sleep(time.Second) // virtual, until all callers wait

		began := time.Now()
		require.NoError(t, attach(limited(t, time.Minute), "b"))
		require.Greater(t, time.Since(began), ttl, "the first attempt has waited in the queue")
		require.NoError(t, context.Cause(lease.Context()))
	})
}
