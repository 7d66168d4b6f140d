package group_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

// cluster is three hosts on a simulated network and simulated disks.
type cluster struct {
	t       *testing.T
	network *transporttest.Net
	disks   map[machine.NodeID]*disktest.Disk
	hosts   map[machine.NodeID]*host.Host
	writes  atomic.Int64 // how long a write to a disk takes, in nanoseconds
}

var peers = map[machine.NodeID]string{1: "node1:1", 2: "node2:1", 3: "node3:1"}

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t, network: transporttest.NewLocal(1), disks: map[machine.NodeID]*disktest.Disk{}, hosts: map[machine.NodeID]*host.Host{}}
	for id := range peers {
		c.disks[id] = disktest.New(uint64(id))
		c.open(id)
	}
	return c
}

func (c *cluster) open(id machine.NodeID) {
	var err error
	c.hosts[id], err = host.Open(host.Config{
		ID: id, Cluster: "test", Listen: peers[id], Peers: peers, SegmentBytes: 1 << 20,
		Folder: timedFolder{c.disks[id].Folder(), &c.writes}, Network: c.network.Host(fmt.Sprintf("node%d", id)),
	})
	require.NoError(c.t, err)
}

func (c *cluster) close() {
	for _, h := range c.hosts {
		require.NoError(c.t, h.Close())
	}
}

func register[T any](c *cluster, id machine.NodeID) *group.Register[T] {
	nodes, err := quorum.Majority(1, 2, 3)
	require.NoError(c.t, err)
	r, err := group.Open[T](c.hosts[id], group.Config{Group: 1, Nodes: nodes})
	require.NoError(c.t, err)
	return r
}

func TestCounter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		registers := map[machine.NodeID]*group.Register[int]{}
		for id := range peers {
			registers[id] = register[int](c, id)
		}
		_, err := registers[1].Read(t.Context())
		require.ErrorIs(t, err, group.ErrNotJoined)
		for _, r := range registers {
			require.NoError(t, r.Join(t.Context()))
			require.ErrorIs(t, r.Join(t.Context()), group.ErrJoined)
		}
		var all sync.WaitGroup
		for _, r := range registers {
			for range 5 {
				all.Go(func() {
					require.NoError(t, r.Update(t.Context(), func(n int) (int, error) { return n + 1, nil }))
				})
			}
		}
		all.Wait()
		for _, r := range registers {
			n, err := r.Read(t.Context())
			require.NoError(t, err)
			require.Equal(t, 15, n)
		}
		no := errors.New("no")
		require.ErrorIs(t, registers[2].Update(t.Context(), func(int) (int, error) { return 0, no }), no)
		n, err := registers[2].Read(t.Context())
		require.NoError(t, err)
		require.Equal(t, 15, n)
	})
}

// TestANodeWithoutAddressIsRefused: a quorum system has a node that the host does not
// know.
func TestJoinReportsErrJoinedOnlyWhenThatIsDurable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		r := register[int](c, 1)
		c.disks[1].Stall("*.wal")
		for range 3 {
			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
			require.ErrorIs(t, r.Join(ctx), context.DeadlineExceeded)
			cancel()
		}
		c.disks[1].Resume()
		require.ErrorIs(t, r.Join(t.Context()), group.ErrJoined)
	})
}

func TestANodeWithoutAddressIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		nodes, err := quorum.Majority(1, 2, 4)
		require.NoError(t, err)
		_, err = group.Open[int](c.hosts[1], group.Config{Group: 1, Nodes: nodes})
		require.ErrorContains(t, err, "node 4 keeps the register, but is not among the peers of this host")
	})
}

// TestRequestsEndWithTheHost: the disk of node 1 hangs, so that its machine gets no
// requests. When the host closes, they have had no effect, and say so.
func TestRequestsEndWithTheHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		r, other := register[int](c, 1), register[int](c, 2)
		register[int](c, 3)
		require.NoError(t, r.Join(t.Context()))
		require.NoError(t, other.Join(t.Context()))
		c.disks[1].Stall("log/*")
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		_, err := other.Read(ctx) // node 1 promises, and waits for its disk
		require.ErrorIs(t, err, context.DeadlineExceeded)
		answered := make(chan error)
		go func() {
			_, err := r.Read(t.Context())
			answered <- err
		}()
		synctest.Wait()
		closed := make(chan error)
		go func() { closed <- c.hosts[1].Close() }()
		require.ErrorIs(t, <-answered, host.ErrClosed)
		c.disks[1].Resume()
		require.NoError(t, <-closed)
		delete(c.hosts, 1)
		c.close()
	})
}
