package client

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// placed is five nodes with a replication factor of 3. The voters of the map, of
// which the first leads, hold the keys before "m". The other keys are on the two
// learners and the second voter.
type placed struct {
	*cluster
	leader           *Store
	voters, learners []machine.NodeID
}

func runPlaced(t *testing.T, deadAfter time.Duration, f func(ctx context.Context, t *testing.T, c placed)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		config := Config{Splits: []string{"m"}, Placement: Placement{ReplicationFactor: 3, ShardBytes: -1, DeadAfter: deadAfter}}
		c := placed{cluster: &cluster{t: t, config: config, network: transporttest.New(1), peers: peersAt("7000", 1, 2, 3, 4, 5)}}
		for id := range c.peers {
			c.disks[id] = disktest.New(uint64(id))
			c.start(id)
			t.Cleanup(func() { c.crash(id) })
		}
		eventually(t, func() bool { return len(votersOf(c.stores[1].members())) == 3 })
		ctx := limited(t, 3*time.Minute)
		require.NoError(t, c.stores[1].node.leaveSeriesZero(ctx))
		require.NoError(t, c.stores[1].node.first.catchUp(ctx))
		leader, _ := c.stores[1].node.first.node.Leader()
		c.leader, c.voters = c.stores[leader], []machine.NodeID{leader}
		for _, m := range c.leader.members() {
			if m.Kind != replicated.Voter {
				c.learners = append(c.learners, m.ID)
			} else if m.ID != leader {
				c.voters = append(c.voters, m.ID)
			}
		}
		require.NoError(t, c.leader.Move(ctx, "a", c.voters...))
		require.NoError(t, c.leader.Move(ctx, "z", c.voters[1], c.learners[0], c.learners[1]))
		require.NoError(t, putKey(ctx, c.leader, "a"))
		require.NoError(t, putKey(ctx, c.leader, "z"))
		f(ctx, t, c)
	})
}

func eventually(t *testing.T, holds func() bool) {
	t.Helper()
	require.Eventually(t, holds, time.Minute, 100*time.Millisecond)
}

func putKey(ctx context.Context, s *Store, key string) error {
	_, err := s.Strong().Txn(ctx, kv.Txn{Then: []kv.Op{kv.Put(key, "1")}})
	return err
}

func (c *cluster) dial(ctx context.Context) *Store {
	c.t.Helper()
	s, err := Dial(ctx, []string{c.peers[1], c.peers[2], c.peers[3]}, replicated.ClientConfig{Network: c.network.Host("client")})
	require.NoError(c.t, err)
	c.t.Cleanup(func() { require.NoError(c.t, s.Close(limited(c.t, 0))) })
	return s
}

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
