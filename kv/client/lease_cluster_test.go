package client

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// The next renewal is 20 minutes away.
func TestALeaseEndsWhenItsClientMeetsAnotherCluster(t *testing.T) {
	for _, restored := range []bool{false, true} {
		cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
			var backup bytes.Buffer
			require.NoError(t, c.Node(1).Backup(t.Context(), &backup))
			conn := c.Dial()
			lease, err := New(conn).Lease(t.Context(), time.Hour)
			require.NoError(t, err)
			time.Sleep(5 * time.Second) // virtual
			require.NoError(t, lease.Context().Err())

			ids := c.ConfigOf(1).Peers.IDs()
			for _, id := range ids {
				c.Crash(id)
				c.Replace(id)
				if restored {
					require.NoError(t, replicated.Restore(c.ConfigOf(id), bytes.NewReader(backup.Bytes())))
				}
			}
			for _, id := range ids {
				c.Start(id)
			}
			c.Leader()
			_, _ = conn.Query(limited(t, time.Minute), "") // any call meets the cluster
			time.Sleep(2 * time.Second)                    // virtual
			require.ErrorIs(t, context.Cause(lease.Context()), ErrLost)
		})
	}
}
