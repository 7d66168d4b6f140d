//go:build extended

package cluster

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/machine"
)

// All values together need 13 s on the client's link, and a page needs 0.7 s.
func TestAPageAndACountCostNoMoreAfterASplit(t *testing.T) {
	const keys, pageSize = 200, 10
	simulate(t, 1, placedWithFewPartitions, func(t *testing.T, w *world) {
		for i := range keys {
			putText(t, w.at(1), fmt.Sprintf("k/%03d", i), strings.Repeat("x", 8<<10))
		}
		c := w.client(nil, 1)
		for id := machine.NodeID(1); id <= firstNodes; id++ {
			w.net.Slow(name(id), "client", 125_000)
		}

		page := kv.Get(kv.Prefix("k/"))
		page.Limit = pageSize
		count := kv.Get(kv.Prefix("k/"))
		count.Without = kv.WithoutPairs
		measure := func(get kv.Op, wantPairs int) time.Duration {
			began := time.Now() // virtual
			answer, err := c.Get(within(t, 2*time.Minute), get, 0)
			require.NoError(t, err)
			require.EqualValues(t, keys, answer.Results[0].Count)
			require.Len(t, answer.Results[0].Pairs, wantPairs)
			return time.Since(began)
		}
		pageBefore := measure(page, pageSize)
		countBefore := measure(count, 0)

		require.NoError(t, c.Split(within(t, time.Minute), "k/100"))
		w.settle(1, 2, 3)
		require.Less(t, measure(page, pageSize), 5*pageBefore)
		require.Less(t, measure(count, 0), 5*countBefore+100*time.Millisecond)
	})
}

// A growing table makes the shard of a dead server's key split more often than its TTL.
func TestARegistrationExpiresWhileItsShardSplits(t *testing.T) {
	const ttl = 30 * time.Second
	configure := func(c *Config) {
		placedWithFewPartitions(c)
		c.ShardBytes = 40 << 10
		c.Quiet = true
	}
	simulate(t, 1, configure, func(t *testing.T, w *world) {
		s, row := w.at(1), strings.Repeat("x", 800)
		for i := range 30 {
			putText(t, s, fmt.Sprintf("archive/%03d", i), row)
		}
		registration, err := discovery.Register(within(t, time.Minute), w.client(nil, 1), "servers/a", "address", ttl)
		require.NoError(t, err)
		defer func() {
			ended, cancel := context.WithCancel(t.Context())
			cancel()
			_ = registration.Close(ended) // it reaches no node
		}()

		w.net.Isolate("client")
		for i := range int(3 * ttl / time.Second) {
			putText(t, s, fmt.Sprintf("orders/%03d", i), row)
			time.Sleep(time.Second) // virtual
		}
		require.Greater(t, len(s.Shards().Layout().Shards), 3)
		require.ErrorIs(t, getOf(s, "servers/a")(within(t, time.Minute)), kv.ErrNotFound)
	})
}
