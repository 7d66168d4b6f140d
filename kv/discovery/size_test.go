package discovery_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

const sizeRemedy = "exceed the 256 MiB of one response from another process: follow a longer prefix, or store smaller values"

// oneKeyFits is a store whose limit for a response is one key.
type oneKeyFits struct {
	kv.Store
	refusal error
	refused atomic.Int64
}

func (s *oneKeyFits) Get(ctx context.Context, get kv.Op, age time.Duration) (kv.Answer, error) {
	a, err := s.Store.Get(ctx, get, age)
	if err == nil && len(a.Results[0].Pairs) > 1 {
		s.refused.Add(1)
		return kv.Answer{}, fmt.Errorf("read: %w", s.refusal)
	}
	return a, err
}

func TestAnOversizedPrefixIsReportedUntilItFits(t *testing.T) {
	for name, refusal := range map[string]error{"one log": replicated.ErrResultTooLarge, "shards": kv.ErrTooLarge} {
		t.Run(name, func(t *testing.T) {
			singleLog(t, func(t *testing.T, c *replicatedtest.Cluster, at func(machine.NodeID) *client.Store) {
				ctx, store := within(t, time.Hour), &oneKeyFits{Store: at(c.Leader()), refusal: refusal}
				put(t, store, "api/a", "1")
				put(t, store, "api/b", "2")

				_, err := discovery.Feed(within(t, time.Second), store, "api/", balance.New(nil, balance.RoundRobin), func(error) {})
				require.ErrorIs(t, err, kv.ErrTooLarge)
				require.ErrorContains(t, err, sizeRemedy)

				store.refused.Store(0)
				for _, err := range discovery.Follow[int](within(t, time.Minute), store, "api/") {
					require.Error(t, err)
				}
				require.LessOrEqual(t, store.refused.Load(), int64(5), "attempts in a virtual minute")

				next := pull(t, discovery.Follow[int](ctx, store, "api/"))
				for range 2 {
					_, err = next()
					require.ErrorIs(t, err, kv.ErrTooLarge)
					require.ErrorIs(t, err, refusal)
					require.ErrorContains(t, err, sizeRemedy)
				}
				_, err = kv.In[int](store, "api/").Delete(ctx, "b")
				require.NoError(t, err)
				values, err := next()
				require.NoError(t, err)
				require.Equal(t, map[string]int{"a": 1}, values)
			})
		})
	}
}
