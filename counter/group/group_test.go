package group_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
)

// cluster is three processes on simulated machines.
type cluster struct {
	network *transporttest.Net
	disks   map[machine.NodeID]*disktest.Disk
	hosts   map[machine.NodeID]*host.Host
	nodes   map[machine.NodeID]*group.Counter
}

func name(id machine.NodeID) string { return fmt.Sprintf("node%d", id) }

func newCluster(t *testing.T, c group.Config) *cluster {
	t.Helper()
	s := &cluster{transporttest.NewLocal(1), map[machine.NodeID]*disktest.Disk{}, map[machine.NodeID]*host.Host{}, map[machine.NodeID]*group.Counter{}}
	for id := machine.NodeID(1); id <= 3; id++ {
		s.disks[id] = disktest.New(uint64(id))
		s.start(t, id, c)
	}
	t.Cleanup(func() {
		for _, h := range s.hosts {
			_ = h.Close()
		}
	})
	return s
}

func (s *cluster) config(id machine.NodeID) host.Config {
	peers := map[machine.NodeID]string{1: "node1:1", 2: "node2:1", 3: "node3:1"}
	return host.Config{ID: id, Cluster: "test", Listen: peers[id], Peers: peers, SegmentBytes: 1 << 20, Folder: s.disks[id].Folder(), Network: s.network.Host(name(id))}
}

func (s *cluster) start(t *testing.T, id machine.NodeID, c group.Config) {
	t.Helper()
	h, err := host.Open(s.config(id))
	require.NoError(t, err)
	s.hosts[id] = h
	s.nodes[id], err = group.Start(h, c)
	require.NoError(t, err)
}

func (s *cluster) requireValues(t *testing.T, want ...int64) {
	t.Helper()
	for i, want := range want {
		got, err := s.nodes[machine.NodeID(i+1)].Value(t.Context())
		require.NoError(t, err)
		require.Equal(t, want, got, "node %d", i+1)
	}
}

// TestNodesCountWhileTheyAreCutOff: a node counts while it is cut off, another
// loses its power, and in the end all have the same value.
func TestNodesCountWhileTheyAreCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		s := newCluster(t, group.Config{})
		s.network.Isolate(name(3))
		for id, n := range s.nodes {
			for range 10 {
				before, err := n.Value(t.Context())
				require.NoError(t, err)
				require.NoError(t, n.Add(ctx, int64(id)))
				after, err := n.Value(t.Context())
				require.NoError(t, err)
				require.GreaterOrEqual(t, after, before+int64(id), "who has counted sees it")
			}
		}
		time.Sleep(5 * time.Second) // virtual
		s.requireValues(t, 30, 30, 30)
		require.NoError(t, s.nodes[3].Add(ctx, 1))
		s.requireValues(t, 30, 30, 31)

		s.network.Crash(name(2))
		s.disks[2].Crash()
		_ = s.hosts[2].Close() // what is left of the process: its disk is gone
		s.start(t, 2, group.Config{})
		s.requireValues(t, 30, 30, 31)
		s.network.Rejoin(name(3))
		time.Sleep(30 * time.Second) // virtual: connections are made again
		s.requireValues(t, 61, 61, 61)
	})
}

func TestABoundedCounterSellsNoSeatTwice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		s := newCluster(t, group.Config{Bounded: true})
		require.NoError(t, s.nodes[1].Add(ctx, 10))
		require.NoError(t, s.nodes[1].Give(ctx, 2, 4))
		time.Sleep(5 * time.Second) // virtual
		rights, err := s.nodes[2].Rights(ctx)
		require.NoError(t, err)
		require.Equal(t, int64(4), rights)
		require.ErrorIs(t, s.nodes[2].Add(ctx, -5), counter.ErrRights)
		require.NoError(t, s.nodes[2].Add(ctx, -4))

		require.NoError(t, s.nodes[1].Retire(ctx, 3))
		require.ErrorIs(t, s.nodes[1].Add(ctx, 1), counter.ErrRetired)
		time.Sleep(5 * time.Second) // virtual
		handed, err := s.nodes[1].Retired(ctx)
		require.NoError(t, err)
		require.True(t, handed)
		require.NoError(t, s.nodes[3].Add(ctx, -6))
		time.Sleep(5 * time.Second) // virtual
		s.requireValues(t, 0, 0, 0)
	})
}

// TestAnswersSayWhetherItCounts: a disk that hangs, a context that ends, a node
// that stops.
func TestAnswersSayWhetherItCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		seen := make(chan int64, 100)
		s := newCluster(t, group.Config{Changed: func(value int64) { seen <- value }})
		n := s.nodes[1]
		time.Sleep(5 * time.Second) // virtual: peers are connected, and known on disk
		s.disks[1].Stall("log/*")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := n.Add(ctx, 5)
		require.ErrorIs(t, err, group.ErrUnknown)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		s.disks[1].Resume()
		time.Sleep(5 * time.Second) // virtual
		s.requireValues(t, 5, 5, 5)
		require.Len(t, seen, 3, "each node has seen one change")

		_, err = group.Start(s.hosts[1], group.Config{Bounded: true, Interval: -1})
		require.ErrorContains(t, err, "counter: configuration")
		n.Close()
		require.ErrorIs(t, n.Add(t.Context(), 1), host.ErrClosed)
		_, err = n.Rights(t.Context())
		require.ErrorIs(t, err, host.ErrClosed)
		_, err = n.Value(t.Context())
		require.ErrorIs(t, err, host.ErrClosed)
	})
}
