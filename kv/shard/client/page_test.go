package client

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestAPageAcrossShardsFetchesOnlyItsPairs(t *testing.T) {
	run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
		large := strings.Repeat("x", 100_000)
		_, err := c.stores[1].Strong().Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put("a", "1"), kv.Put("i", "2"), kv.Put("j", large), kv.Put("z", large)}})
		require.NoError(t, err)
		require.Len(t, contents(ctx, t, c.stores[1]), 4)
		s := c.dial(ctx)
		for _, id := range nodes {
			c.network.Slow(replicatedtest.Host(id), "client", 10_000)
		}
		ctx = limited(t, 5*time.Second) // half of a large value
		get := kv.Get(kv.Prefix(""))
		get.Limit = 2
		a, err := s.Strong().Get(ctx, get, 0)
		require.NoError(t, err)
		require.EqualValues(t, 4, a.Results[0].Count)
		require.Len(t, a.Results[0].Pairs, 2)
		require.Equal(t, "2", a.Results[0].Pairs[1].Value)

		view := s.begin(true)
		view.Retry() // on a snapshot
		require.NoError(t, view.drive(ctx))
		page, err := view.readPage(ctx, get)
		require.NoError(t, err)
		require.Equal(t, a.Results[0], page)
	})
}
