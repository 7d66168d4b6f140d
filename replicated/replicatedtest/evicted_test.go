//go:build extended

package replicatedtest_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// The command takes 2 s on each link, and another caller evicts its session meanwhile.
func TestALargeCommandOfAnEvictedSessionCrossesEachLinkOnce(t *testing.T) {
	oneSession := func(c *replicated.Config) {
		c.Limits = replicated.DefaultLimits
		c.Limits.Sessions = 1
	}
	for _, origin := range origins[1:3] {
		t.Run(origin.name, func(t *testing.T) {
			withCost(t, 0, oneSession, func(t *testing.T, c *replicatedtest.Cluster) {
				caller, id := origin.callers(c)[0], c.Leader()
				time.Sleep(2 * time.Second) // virtual: a client moves to the leader
				_, err := caller.Do(soon(t), "first")
				require.NoError(t, err)
				throttle(c, 1)
				ctx, cancel := context.WithTimeout(t.Context(), 5500*time.Millisecond)
				var evicting sync.WaitGroup
				evicting.Go(func() {
					for ctx.Err() == nil {
						time.Sleep(700 * time.Millisecond)
						_, _ = c.Node(id).Do(ctx, "small") // the last one is canceled
					}
				})
				_, err = caller.Do(ctx, "large "+strings.Repeat("x", 250_000))
				cancel()
				evicting.Wait()
				require.NoError(t, err)
				var large, small int
				applied := c.App(id).(*costly).applied
				require.NoError(t, c.Node(id).Read(soon(t), func() { large, small = applied["large"], applied["small"] }))
				require.Equal(t, 1, large)
				require.Positive(t, small)
			})
		})
	}
}
