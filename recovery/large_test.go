package recovery_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// The command takes 7 s on each link. Another chain would have to pass it on again.
func TestAPreferredLeaderWaitsForALargeCommand(t *testing.T) {
	var priority uint
	run(t, recovery.Chain, func(c *replicated.Config) { c.Priority = priority }, func(t *testing.T, c cluster) {
		leader, preferred := c.Node(c.Leader()), c.Leader()%3+1
		c.Stop(preferred)
		priority = 1
		c.Start(preferred)
		time.Sleep(5 * time.Second) // virtual: half of the node's wait
		for from := range c.peers {
			for to := range c.peers {
				c.Network.Slow(replicatedtest.Host(from), replicatedtest.Host(to), 70_000)
			}
		}
		_, before := leader.Leader()
		ctx, cancel := context.WithTimeout(t.Context(), 16*time.Second)
		defer cancel()
		_, err := leader.Do(ctx, strings.Repeat("x", 490_000))
		require.NoError(t, err)
		_, after := leader.Leader()
		require.Equal(t, before, after)
		require.Eventually(t, func() bool { return c.Leader() == preferred }, time.Minute, time.Second)
	})
}

// The link between the followers stalls for longer than the timeout.
func TestAChainOutlastsAShortSuspicionDuringALargeCommand(t *testing.T) {
	run(t, recovery.Chain, nil, func(t *testing.T, c cluster) {
		id := c.Leader()
		_, err := c.Node(id).Do(t.Context(), "registers the session")
		require.NoError(t, err)
		a, b := replicatedtest.Host(id%3+1), replicatedtest.Host((id+1)%3+1)
		_, before := c.Node(id).Leader()
		c.Network.Slow(a, b, 100_000)
		c.Network.Slow(b, a, 100_000)
		c.Network.Cut(a, b)
		c.Network.Cut(b, a)
		time.AfterFunc(1500*time.Millisecond, func() {
			c.Network.Heal(a, b)
			c.Network.Heal(b, a)
		})
		large := strings.Repeat("x", 300_000)
		_, err = c.Node(id).Do(t.Context(), large)
		require.NoError(t, err)
		_, after := c.Node(id).Leader()
		require.Equal(t, before, after)

		c.Network.Cut(a, b)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		_, err = c.Node(id).Do(ctx, large)
		require.NoError(t, err, "a lasting suspicion changes the chain")
	})
}
