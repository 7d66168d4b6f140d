package group_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

// By the end of each outage, the node waits up to a minute between two ballots.
func TestARequestGoesOnSoonAfterALongOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		nodes, err := quorum.Majority(1, 2, 3)
		require.NoError(t, err)
		var first *group.Register[int]
		for id := range peers {
			r, err := group.Open[int](c.hosts[id], group.Config{Group: 1, Nodes: nodes, RetryInterval: time.Second})
			require.NoError(t, err)
			require.NoError(t, r.Join(t.Context()))
			if id == 1 {
				first = r
			}
		}
		read := func(timeout time.Duration) error {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			_, err := first.Read(ctx)
			return err
		}
		for range 5 {
			c.network.Isolate("node1")
			require.ErrorIs(t, read(5*time.Minute), context.DeadlineExceeded)
			c.network.Rejoin("node1")
			require.NoError(t, read(8*time.Second))
		}
	})
}
