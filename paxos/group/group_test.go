package group_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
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
	c := &cluster{t: t, network: transporttest.New(1), disks: map[machine.NodeID]*disktest.Disk{}, hosts: map[machine.NodeID]*host.Host{}}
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

// TestLinearizableUnderFaults lets clients at all nodes append to a list and read it,
// while nodes crash and links are cut. What they saw must be linearizable.
func TestLinearizableUnderFaults(t *testing.T) {
	sample.Deep(t) // tenet verify checks the register under faults too
	for seed := range uint64(3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { underFaults(t, seed) })
		})
	}
}

func underFaults(t *testing.T, seed uint64) {
	c := newCluster(t)
	recorder := history.NewRecorder()
	var last atomic.Int64
	random := rand.New(rand.NewPCG(seed, 0))
	for id := range peers {
		require.NoError(t, register[[]int64](c, id).Join(t.Context()))
		require.NoError(t, c.hosts[id].Close())
		c.open(id)
	}
	done := 0
	for range 6 { // in each round one node crashes, or is cut off
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		victim := machine.NodeID(random.IntN(3) + 1)
		name := fmt.Sprintf("node%d", victim)
		var all sync.WaitGroup
		counts := make(chan int, 3)
		for id := range peers {
			r, client := register[[]int64](c, id), recorder.Client()
			all.Go(func() { counts <- work(ctx, r, client, &last) })
		}
		time.Sleep(time.Second)
		crash := random.IntN(2) == 0
		if crash {
			c.network.Crash(name)
			c.disks[victim].Crash()
			_ = c.hosts[victim].Close() // what is left of the process: its disk is gone
		} else {
			c.network.Isolate(name)
		}
		all.Wait()
		cancel()
		for range peers {
			done += <-counts
		}
		c.network.Rejoin(name)
		for id, h := range c.hosts {
			if !crash || id != victim {
				require.NoError(t, h.Close())
			}
			c.open(id)
		}
	}
	c.close()
	require.Greater(t, done, 100)

	m, err := model.New("list", model.Options{})
	require.NoError(t, err)
	verdict, err := linearizability.Check(t.Context(), m, recorder.History(), linearizability.Options{})
	require.NoError(t, err)
	require.Equal(t, engine.Valid, verdict.Outcome, "%v", verdict.Explanation)
	t.Logf("%d operations", done)
}

// work appends and reads until the context ends, and returns how many operations were
// answered.
func work(ctx context.Context, r *group.Register[[]int64], client *history.Client, last *atomic.Int64) (done int) {
	for i := 0; ctx.Err() == nil; i++ {
		limited, cancel := context.WithTimeout(ctx, time.Second)
		if i%3 == 0 {
			client.Invoke("read", history.Nil, history.Nil)
			if list, err := r.Read(limited); err == nil {
				values := make([]history.Value, len(list))
				for i, e := range list {
					values[i] = history.Int(e)
				}
				client.OK(history.List(values...))
				done++
			} else {
				client.Fail(history.Nil)
			}
		} else {
			element := last.Add(1)
			client.Invoke("append", history.Nil, history.Int(element))
			switch err := r.Update(limited, func(list []int64) ([]int64, error) { return append(list, element), nil }); {
			case err == nil:
				client.OK(history.Nil)
				done++
			case errors.Is(err, group.ErrUnknown):
				client.Info()
			default:
				client.Fail(history.Nil)
			}
		}
		cancel()
		time.Sleep(20 * time.Millisecond)
	}
	return done
}
