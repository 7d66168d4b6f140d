package cluster

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
)

var _ discovery.Store = (*Store)(nil)

// leaseKeys puts keys under a new lease.
func leaseKeys(t *testing.T, s *shard.Store, ttl time.Duration, keys ...string) *client.Lease {
	lease, err := s.Lease(within(t, time.Hour), ttl)
	require.NoError(t, err)
	for _, key := range keys {
		_, err := kv.In[int](s.Strong(), "").WithLease(lease.ID()).Put(within(t, time.Minute), key, 0)
		require.NoError(t, err)
	}
	return lease
}

func splitAtM(c *Config) { c.Splits = []string{"m"} }

func TestLeasesInAStaticStore(t *testing.T) {
	simulate(t, 1, splitAtM, func(t *testing.T, w *world) {
		// The others have met node 3, and forget its version when they restart.
		time.Sleep(time.Second)
		w.crash(3)
		for _, id := range []machine.NodeID{1, 2} {
			w.crash(id)
			w.start(id)
		}
		ctx, s, remote := within(t, time.Hour), w.at(1), w.dial()
		defer func() { require.NoError(t, remote.Close(ctx)) }()
		for _, store := range []*shard.Store{s.Shards(), remote} {
			lease := leaseKeys(t, store, time.Second, "a") // which needs no version of node 3
			require.NoError(t, lease.Revoke(ctx))
		}
		w.start(3)
		time.Sleep(5 * time.Second)

		id := leaseKeys(t, s.Shards(), 2*time.Second, "a", "x").ID()
		leased := kv.Op{Kind: kv.KindPut, Span: kv.Span{Key: "b"}, Lease: id}
		kept := kv.Op{Kind: kv.KindPut, Span: kv.Span{Key: "a"}, Keep: kv.KeepLease}
		for _, op := range []kv.Op{leased, kept} {
			_, err := s.Strong().Txn(ctx, kv.Txn{Then: []kv.Op{op, kv.Put("y", "")}})
			require.ErrorIs(t, err, shard.ErrSeveralShards)
		}
		_, err := w.at(2).Strong().Txn(ctx, kv.Txn{Then: []kv.Op{leased}})
		require.ErrorIs(t, err, kv.ErrNoLease, "another store would not renew it")
		_, err = kv.In[int](s, "", kv.Causal).WithLease(id).Put(ctx, "a", 0)
		require.ErrorIs(t, err, kv.ErrConsistency)
		for _, ttl := range []time.Duration{0, -time.Second, math.MaxInt64} {
			_, err = s.Lease(ctx, ttl)
			require.ErrorContains(t, err, fmt.Sprintf("the TTL is %v, expected more than 0", ttl))
		}

		revoked := leaseKeys(t, remote, time.Hour, "c", "z")
		require.Len(t, everything(t, w.at(2)), 4)
		require.NoError(t, revoked.Revoke(ctx))
		time.Sleep(6 * time.Second)
		require.Len(t, everything(t, w.at(2)), 2)
		w.crash(1)
		until(t, "the keys of a dead node expire", func() bool { return len(everything(t, w.at(2))) == 0 })
	})
}
