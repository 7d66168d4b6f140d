package client

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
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
		c := placed{cluster: &cluster{t: t, config: config, network: transporttest.NewLocal(1), peers: peersAt("7000", 1, 2, 3, 4, 5)}}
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
