package client

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The home has one transaction that is decided and one that is not. No helper runs,
// and no replica of the home survives its handoff.
func TestAReplacedShardIsForgottenWithoutItsReplicas(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		require.NoError(t, c.leader.Move(ctx, "a", c.voters[1], c.learners[0], c.learners[1]))
		require.NoError(t, c.leader.Move(ctx, "z", c.voters...))
		c.config.Timeout = time.Hour
		for id := range c.peers {
			c.crash(id)
			c.start(id)
		}
		s := c.stores[c.voters[0]]
		require.Len(t, contents(ctx, t, s), 2)
		home := s.Layout().Shards[0].Number
		die(ctx, t, s, 2, "b", "x")
		die(ctx, t, s, 1, "c", "y")
		require.NoError(t, s.Move(ctx, "a", c.voters...))
		require.Empty(t, c.dial(ctx).table.Load().Outboxes, "an old client could not decode them")
		for _, id := range c.learners {
			c.crash(id)
		}
		stop(c.stores[c.voters[1]].replicaOf(home))
		require.NoError(t, s.Drain(ctx, c.learners...))

		c.config.Timeout = 0 // so that a helper aborts the branches that are left
		c.crash(c.voters[1])
		c.start(c.voters[1])
		require.Equal(t, map[string]string{"a": "1", "b": "1", "x": "1", "z": "1"}, contents(ctx, t, s))
	})
}
