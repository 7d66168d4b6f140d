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

// joinAll opens a register with a long RetryInterval, and returns that of node 1.
func joinAll(c *cluster) (first *group.Register[int]) {
	nodes, err := quorum.Majority(1, 2, 3)
	require.NoError(c.t, err)
	for id := range peers {
		r, err := group.Open[int](c.hosts[id], group.Config{Group: 1, Nodes: nodes, RetryInterval: time.Second})
		require.NoError(c.t, err)
		require.NoError(c.t, r.Join(c.t.Context()))
		if id == 1 {
			first = r
		}
	}
	return first
}

func readWithin(t *testing.T, r *group.Register[int], timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	_, err := r.Read(ctx)
	return err
}

// By the end of each outage, the node waits up to a minute between two ballots.
func TestARequestGoesOnSoonAfterALongOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		first := joinAll(c)
		for range 5 {
			c.network.Isolate("node1")
			require.ErrorIs(t, readWithin(t, first, 5*time.Minute), context.DeadlineExceeded)
			c.network.Rejoin("node1")
			require.NoError(t, readWithin(t, first, 8*time.Second))
		}
	})
}

// A ballot takes longer than the time between two looks at the links.
func TestARepeatedBallotFinishesOverSlowLinks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		first := joinAll(c)
		for _, other := range []string{"node2", "node3"} {
			c.network.Delay("node1", other, 300*time.Millisecond, 300*time.Millisecond)
			c.network.Delay(other, "node1", 300*time.Millisecond, 300*time.Millisecond)
		}
		c.network.Isolate("node1")
		require.ErrorIs(t, readWithin(t, first, 20*time.Second), context.DeadlineExceeded)
		c.network.Rejoin("node1")
		require.NoError(t, readWithin(t, first, 15*time.Second))
	})
}
