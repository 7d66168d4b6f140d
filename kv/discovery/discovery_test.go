package discovery_test

import (
	"context"
	"iter"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// singleLog runs a store of kv/client on three nodes. All times are virtual.
func singleLog(t *testing.T, f func(t *testing.T, c *replicatedtest.Cluster, at func(machine.NodeID) *client.Store)) {
	config := replicatedtest.Config{App: func() rsm.StateMachine { return client.NewService() }}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		f(t, c, func(id machine.NodeID) *client.Store { return client.New(c.App(id).(*client.Service).At(c.Node(id))) })
	})
}

// pull returns a function that returns the next element of a sequence.
func pull[T any](t *testing.T, seq iter.Seq2[T, error]) func() (T, error) {
	next, stop := iter.Pull2(seq)
	t.Cleanup(stop)
	return func() (T, error) {
		value, err, ok := next()
		require.True(t, ok, "the sequence has ended")
		return value, err
	}
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func put(t *testing.T, s kv.Store, key, value string) uint64 {
	a, err := s.Txn(t.Context(), kv.Txn{Then: []kv.Op{kv.Put(key, value)}})
	require.NoError(t, err)
	return a.Revision
}

func TestAValueIsFollowedThroughMistakesAndCompaction(t *testing.T) {
	singleLog(t, func(t *testing.T, c *replicatedtest.Cluster, at func(machine.NodeID) *client.Store) {
		ctx, store := within(t, time.Hour), at(c.Leader())
		next := pull(t, discovery.FollowValue[int](ctx, store, "limit"))
		_, err := next()
		require.ErrorIs(t, err, kv.ErrNotFound)
		put(t, store, "limit", "many")
		_, err = next()
		var invalid *discovery.ValueError
		require.ErrorAs(t, err, &invalid)
		require.Equal(t, "limit", invalid.Key)

		put(t, store, "limit", "1")
		_, err = store.Do(ctx, kv.Compact{Revision: put(t, store, "limit", "2")})
		require.NoError(t, err)
		limit, err := next()
		require.NoError(t, err)
		require.Equal(t, 2, limit)

		c.Stop(c.Leader())
		_, err = next()
		require.ErrorIs(t, err, replicated.ErrClosed)
	})
}

func TestFeedReportsInvalidBackends(t *testing.T) {
	singleLog(t, func(t *testing.T, c *replicatedtest.Cluster, at func(machine.NodeID) *client.Store) {
		store, pool, problems := at(c.Leader()), balance.New(nil, balance.RoundRobin), make(chan error, 10)
		put(t, store, "api/a", `{"Address": "a:1"}`)
		put(t, store, "api/b", `{"Address": "b:1"}`)
		stop, err := discovery.Feed(t.Context(), store, "api/", pool, func(err error) { problems <- err })
		require.NoError(t, err)
		require.Len(t, pool.Status(), 2)
		put(t, store, "api/a", `{"Host": "a:1"}`)
		require.EqualError(t, <-problems, `discovery: invalid value of "api/a": the backend has no Address`)
		synctest.Wait()
		require.Len(t, pool.Status(), 1)
		stop()
		require.Empty(t, problems)

		c.Stop(c.Leader())
		_, err = discovery.Feed(t.Context(), store, "api/", pool, func(error) {})
		require.ErrorIs(t, err, replicated.ErrClosed)
	})
}

func TestTypedWritesWithALease(t *testing.T) {
	singleLog(t, func(t *testing.T, c *replicatedtest.Cluster, at func(machine.NodeID) *client.Store) {
		ctx, store := within(t, time.Hour), at(c.Leader())
		lease, err := store.Lease(ctx, time.Minute)
		require.NoError(t, err)
		keys := kv.In[int](store, "").WithLease(lease.ID())
		_, err = keys.Put(ctx, "a", 1)
		require.NoError(t, err)
		_, err = keys.Create(ctx, "b", 1)
		require.NoError(t, err)
		_, err = keys.WithLease(0).Put(ctx, "c", 1)
		require.NoError(t, err)
		_, err = keys.In(kv.Begin(nil)).Put(ctx, "d", 1)
		require.ErrorIs(t, err, kv.ErrConsistency)
		require.NoError(t, lease.Revoke(ctx))
		_, err = keys.Put(ctx, "a", 2)
		require.ErrorIs(t, err, kv.ErrNoLease)
		left, _, err := keys.All(ctx)
		require.NoError(t, err)
		require.Len(t, left, 1)
		require.Equal(t, "c", left[0].Key)
	})
}
