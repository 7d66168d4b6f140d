package group_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/monitor"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	_ monitor.Service = (*group.Counters)(nil)

	views = group.Key{Name: "views"}
	lamps = group.Key{Name: "lamps", Bounded: true}
)

type cluster struct {
	*testing.T
	network *transporttest.Net
	disks   [5]*disktest.Disk
	nodes   [5]*group.Counters
}

// run runs a test on three nodes that each have the rights to 10 lamps.
func run(t *testing.T, test func(context.Context, *cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{T: t, network: transporttest.NewLocal(1)}
		for id := range machine.NodeID(3) {
			c.start(id + 1)
		}
		for _, n := range c.nodes[1:4] {
			c.await(func() bool { return len(n.Health(t.Context()).Problems) == 0 })
			require.NoError(t, failure(n.Add(t.Context(), lamps, 10)))
		}
		test(t.Context(), c)
	})
}

func failure(_ int64, err error) error { return err }

func (c *cluster) start(id machine.NodeID) {
	if c.disks[id] == nil {
		c.disks[id] = disktest.New(uint64(id))
	}
	name, quiet := fmt.Sprint("node", id), slog.New(slog.DiscardHandler)
	h, err := host.Open(host.Config{
		ID: id, Cluster: "tenet", Listen: name + ":1", Peers: map[machine.NodeID]string{1: "node1:1", 2: "node2:1", 3: "node3:1", id: name + ":1"},
		Dynamic: true, Dedicated: true, Join: id > 3, SegmentBytes: 1 << 16, Folder: c.disks[id].Folder(), Network: c.network.Host(name), Logger: quiet,
	})
	require.NoError(c, err)
	n, err := group.Start(h, group.Config{Logger: quiet})
	require.NoError(c, err)
	c.nodes[id] = n
	c.Cleanup(func() { assert.NoError(c, n.Shutdown(context.Background())) })
}

func (c *cluster) await(condition func() bool) {
	c.Helper()
	require.Eventually(c, condition, time.Minute, 50*time.Millisecond)
}

func (c *cluster) awaitValue(id int, k group.Key, want int64) {
	c.Helper()
	c.await(func() bool {
		value, err := c.nodes[id].Value(c.Context(), k)
		return err == nil && value == want
	})
}

func (c *cluster) client(addresses ...string) *group.Client {
	client, err := group.NewClient(group.ClientConfig{Addresses: addresses, Network: c.network.Host("client")})
	require.NoError(c, err)
	c.Cleanup(func() { assert.NoError(c, client.Close()) })
	return client
}

func TestARushSellsExactlyTheStock(t *testing.T) {
	run(t, func(ctx context.Context, c *cluster) {
		var sold atomic.Int64
		var buyers sync.WaitGroup
		for i := range 60 {
			buyers.Go(func() {
				if _, err := c.nodes[1+i%3].Add(ctx, lamps, -3); !errors.Is(err, group.ErrSoldOut) && assert.NoError(c, err) {
					sold.Add(3)
				}
			})
		}
		buyers.Wait()
		require.EqualValues(c, 30, sold.Load())
	})
}

func TestShutdownHandsOverUpdatesAndRights(t *testing.T) {
	run(t, func(ctx context.Context, c *cluster) {
		require.NoError(c, failure(c.nodes[1].Add(ctx, views, 7)))
		require.NoError(c, c.nodes[1].Shutdown(ctx))
		require.ErrorIs(c, failure(c.nodes[1].Add(ctx, views, 1)), machine.ErrNotApplied)
		c.awaitValue(2, views, 7)
		require.NoError(c, failure(c.nodes[3].Add(ctx, lamps, -30)))
	})
}

func TestMembersChangeWithoutRestarts(t *testing.T) {
	run(t, func(ctx context.Context, c *cluster) {
		c.start(4)
		require.False(c, c.nodes[4].Health(ctx).Ready)
		require.ErrorIs(c, c.nodes[1].AddMember(ctx, 4, "node4"), machine.ErrNotApplied)
		require.ErrorIs(c, c.nodes[1].Evict(ctx, 9), machine.ErrNotApplied)
		require.NoError(c, c.nodes[1].AddMember(ctx, 4, "node4:1"))
		require.NoError(c, c.nodes[1].RemoveMember(ctx, 1))
		require.ErrorIs(c, failure(c.nodes[1].Add(ctx, views, 1)), group.ErrNotMember)
		require.NoError(c, failure(c.nodes[4].Add(ctx, lamps, -30)))
		require.ErrorContains(c, c.nodes[4].AddMember(ctx, 1, "node1:1"), "former member")
	})
}

func TestAnEvictedNodeTakesNoUpdateAfterItsRestart(t *testing.T) {
	run(t, func(ctx context.Context, c *cluster) {
		require.NoError(c, c.nodes[3].Shutdown(ctx))
		require.ErrorIs(c, c.nodes[1].RemoveMember(ctx, 3), group.ErrUnreachable)
		require.NoError(c, c.nodes[1].Evict(ctx, 3))
		c.await(func() bool { return len(c.nodes[2].Health(ctx).Problems) == 0 })
		c.start(3)
		require.ErrorIs(c, failure(c.nodes[3].Add(ctx, views, 1)), group.ErrNotMember)
	})
}

func TestAClientRetriesOnlyWhatWasNotApplied(t *testing.T) {
	run(t, func(ctx context.Context, c *cluster) {
		client := c.client("node4:1", "node1:1", "node2:1")
		require.NoError(c, failure(client.Add(ctx, views, 1)))
		c.network.Cut("node2", "node1")
		c.network.Cut("node3", "node1")
		require.ErrorIs(c, failure(client.AddReplicated(ctx, views, 10)), machine.ErrUnknown)
		require.NoError(c, failure(c.client("node1:1", "node2:1").AddReplicated(ctx, views, 100)))
		c.network.Rejoin("node1")
		for id := 1; id <= 3; id++ {
			c.awaitValue(id, views, 111)
		}
	})
}

func TestRefusalsReachAClient(t *testing.T) {
	run(t, func(ctx context.Context, c *cluster) {
		client := c.client("node1:1")
		require.NoError(c, failure(client.Add(ctx, views, -1<<56)))
		for _, call := range []struct {
			key    group.Key
			amount int64
			cause  error
		}{
			{lamps, -31, group.ErrSoldOut}, {lamps, math.MinInt64, group.ErrLimit}, {views, -1, group.ErrLimit},
			{group.Key{}, 1, group.ErrLimit}, {group.Key{Name: strings.Repeat("x", 513)}, 1, group.ErrLimit},
			{group.Key{Name: "x", Expires: time.Unix(0, 0)}, 1, group.ErrExpired},
		} {
			for _, err := range []error{failure(client.Add(ctx, call.key, call.amount)), failure(c.nodes[1].Add(ctx, call.key, call.amount))} {
				require.ErrorIs(c, err, call.cause)
				require.ErrorIs(c, err, machine.ErrNotApplied)
			}
		}
	})
}

func TestANewMemberHasItsAddressAtOnce(t *testing.T) {
	run(t, func(ctx context.Context, c *cluster) {
		c.start(4)
		n := c.nodes[1]
		var members map[machine.NodeID]string
		var calls sync.WaitGroup
		stall := func() { group.Stall(n, time.Millisecond) }
		for _, call := range []func(){ // the first stall gathers the others in one burst
			stall,
			func() { assert.NoError(c, n.AddMember(ctx, 4, "node4:1")) },
			func() { members, _ = n.Members(ctx) },
			stall,
		} {
			calls.Go(call)
			synctest.Wait()
		}
		calls.Wait()
		require.Equal(c, "node4:1", members[4])
	})
}
