//go:build extended

package client

import (
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// TestScenarioK14_ASlowWatcherHoldsUpNobody has one watcher that sleeps while others
// are told more than the history keeps.
func TestScenarioK14_ASlowWatcherHoldsUpNobody(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		store := at(t, c, 1)
		ctx := limited(t, time.Hour)
		_, err := store.Do(ctx, kv.Resize{Limits: kv.Limits{Total: 1 << 20, History: 100_000}})
		require.NoError(t, err)
		const changes = 300
		var watching sync.WaitGroup
		for range 3 {
			watching.Go(func() {
				n := 0
				for _, err := range store.Watch(ctx, kv.Prefix(""), 2) {
					require.NoError(t, err)
					if n++; n == changes {
						return
					}
				}
			})
		}
		slow := make(chan error, 1)
		watching.Go(func() {
			for _, err := range store.Watch(ctx, kv.Prefix(""), 2) {
				if err != nil {
					slow <- err
					return
				}
				time.Sleep(time.Minute)
			}
		})
		for range changes {
			_, err := store.Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put("a", strings.Repeat("x", 1000))}})
			require.NoError(t, err)
			time.Sleep(time.Millisecond) // virtual: it passes when all others wait
			store.near.service.View(func(s *kv.State) { require.LessOrEqual(t, s.Usage().History, uint64(100_000)) })
		}
		watching.Wait()
		require.ErrorIs(t, <-slow, kv.ErrCompacted)
	})
}
