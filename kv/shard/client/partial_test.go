//go:build extended

package client

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestRoutesFollowNewAddresses(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		old := c.dial(ctx)
		require.NoError(t, putKey(ctx, old, "a"))
		for id := range c.peers {
			c.crash(id)
		}
		for id, address := range peersAt("7001", c.voters...) {
			c.peers[id] = address
		}
		for id := range c.peers {
			c.start(id)
		}
		for _, s := range []*Store{old, c.stores[c.learners[0]], c.dial(ctx)} {
			require.NoError(t, putKey(ctx, s, "a"))
			require.Len(t, contents(ctx, t, s), 2)
		}
	})
}

func TestASnapshotHasTheShardsOfOtherNodes(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		snapshot, err := c.leader.Snapshot(ctx) // this node has no replica of "z"
		require.NoError(t, err)
		defer snapshot.Close()
		var keys []string
		for pair, err := range snapshot.Pairs(ctx) {
			require.NoError(t, err)
			keys = append(keys, pair.Key)
		}
		require.Equal(t, []string{"a", "z"}, keys)
	})
}

func TestAReplicaOnAHungDiskIsReplaced(t *testing.T) {
	runPlaced(t, 5*time.Second, func(ctx context.Context, t *testing.T, c placed) {
		c.disks[c.learners[0]].Stall("*")
		require.NoError(t, putKey(ctx, c.leader, "z"))
		eventually(t, func() bool { return !slices.Contains(c.leader.Layout().Shards[1].Nodes, c.learners[0]) })
		c.crash(c.learners[1])
		require.NoError(t, putKey(ctx, c.leader, "z"))
	})
}

func TestAStoppedReplicaIsReplaced(t *testing.T) {
	runPlaced(t, 5*time.Second, func(ctx context.Context, t *testing.T, c placed) {
		number := c.leader.Layout().Shards[0].Number
		stop(c.leader.replicaOf(number))
		eventually(t, func() bool { return c.leader.Layout().Shards[0].Number != number })
		require.Len(t, contents(ctx, t, c.leader), 2)
	})
}

func TestANodeWorksWithoutItsLinkToTheLeaderOfTheMap(t *testing.T) {
	runPlaced(t, 0, func(ctx context.Context, t *testing.T, c placed) {
		s := c.stores[c.learners[0]]
		require.NoError(t, putKey(ctx, s, "z"))
		a, b := replicatedtest.Host(c.voters[0]), replicatedtest.Host(s.node.id)
		c.network.Cut(a, b)
		c.network.Cut(b, a)
		eventually(t, func() bool { return s.node.detour() != "" })
		source := s.replicaOf(s.Layout().Shards[1].Number)
		eventually(t, func() bool { return source.node.Transfer(limited(t, 5*time.Second), s.node.id) == nil })
		c.crash(c.learners[1]) // so the new shards need their replicas at s
		require.NoError(t, c.leader.Split(ctx, "t"))
		require.NoError(t, putKey(ctx, s, "z"))

		// Its own commands and reports arrive too.
		id, err := s.node.first.direct(ctx, directory.SetFactor{Factor: 3})
		require.NoError(t, err)
		require.NotZero(t, id)
		eventually(t, func() bool {
			p := &c.leader.node.placer
			p.mu.Lock()
			defer p.mu.Unlock()
			return p.hasReplica(s.node.id, c.leader.Layout().Shards[2].Number)
		})
	})
}
