//go:build extended

package client

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// The leader's disk hangs, and it is replaced. Whatever it still says when it
// comes back, it ends no session.
func TestScenarioL03_AStalledLeaderEndsNoSession(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		minute := Config{TTL: time.Minute}
		held, waiter := must(t, outside(t, c, minute), "a"), outside(t, c, minute)
		waiting := waits(func() error { _, err := waiter.Lock(limited(t, 2*time.Minute), "a"); return err })
		for range 4 {
			leader := c.Leader()
			c.Disk(leader).Stall("log/*")
			time.Sleep(15 * time.Second) // virtual
			require.NotEqual(t, leader, c.Leader())
			c.Disk(leader).Resume()
			time.Sleep(15 * time.Second) // virtual
			require.NoError(t, held.Context().Err())
		}
		require.ErrorIs(t, <-waiting, context.DeadlineExceeded)
		require.NoError(t, held.Unlock(t.Context()))
	})
}
