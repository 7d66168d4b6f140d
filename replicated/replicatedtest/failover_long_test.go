//go:build extended

package replicatedtest_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// The old leader keeps running here, so it also shows that its lease is honored.
func TestFailoverSkipsTheElectionTimeout(t *testing.T) {
	for _, nodes := range []int{3, 5} {
		withFirewall(t, nodes, func(t *testing.T, c *replicatedtest.Cluster, wall *firewall, leases bool) {
			old := c.Leader()
			_, err := c.Node(old).Do(t.Context(), "1") // which renews the lease
			require.NoError(t, err)
			for id := range machine.NodeID(nodes) {
				wall.reject(c, old, id+1)
			}
			began, limit := time.Now(), 400*time.Millisecond
			if leases {
				limit = 800 * time.Millisecond
			}
			require.NoError(t, c.Node(old%3+1).Read(t.Context(), func() {})) // which first goes to the old leader
			result, err := c.Node(old%3+1).Do(t.Context(), "1")
			require.NoError(t, err)
			require.Equal(t, "3", result)
			require.Less(t, time.Since(began), limit, "virtual time")
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			require.Error(t, c.Node(old).Read(ctx, func() {}), "a stale read")
		})
	}
}
