package group_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/causal/group"
	"github.com/tenet-go/tenet/machine"
)

// cluster is processes on simulated machines. It begins with three. Its hosts are
// Dynamic.
type cluster struct {
	*testing.T
	config  group.Config
	network *transporttest.Net
	disks   map[machine.NodeID]*disktest.Disk
	hosts   map[machine.NodeID]*host.Host
	nodes   map[machine.NodeID]*group.Store
}

func name(id machine.NodeID) string { return fmt.Sprintf("node%d", id) }

func addresses(ids ...machine.NodeID) map[machine.NodeID]string {
	all := map[machine.NodeID]string{}
	for _, id := range ids {
		all[id] = name(id) + ":1"
	}
	return all
}

func newCluster(t *testing.T, config group.Config) *cluster {
	c := &cluster{t, config, transporttest.NewLocal(1), map[machine.NodeID]*disktest.Disk{}, map[machine.NodeID]*host.Host{}, map[machine.NodeID]*group.Store{}}
	t.Cleanup(func() {
		for _, h := range c.hosts {
			_ = h.Close()
		}
	})
	for id := range machine.NodeID(3) {
		c.start(id + 1)
	}
	time.Sleep(time.Second) // virtual time, in which they connect
	return c
}

func (c *cluster) start(id machine.NodeID) {
	c.Helper()
	if c.disks[id] == nil {
		c.disks[id] = disktest.New(uint64(id))
	}
	h, err := host.Open(host.Config{
		ID: id, Cluster: "test", Listen: addresses(id)[id], Peers: addresses(1, 2, 3, id), Dynamic: true, Join: id > 3,
		SegmentBytes: 64 << 10, Folder: c.disks[id].Folder(), Network: c.network.Host(name(id)),
	})
	require.NoError(c, err)
	c.hosts[id] = h
	c.nodes[id], err = group.Start(h, c.config)
	require.NoError(c, err)
}

// crash cuts the power of a node.
func (c *cluster) crash(id machine.NodeID) {
	c.network.Crash(name(id))
	c.disks[id].Crash()
	_ = c.hosts[id].Close()
}

// session returns a context with a new session, which ends after a minute.
func (c *cluster) session() context.Context {
	ctx, cancel := context.WithTimeout(kv.WithSession(c.Context(), &kv.Session{}), time.Minute)
	c.Cleanup(cancel)
	return ctx
}

func (c *cluster) put(ctx context.Context, id machine.NodeID, key, value string) {
	c.Helper()
	require.NoError(c, c.nodes[id].Write(ctx, kv.Write{Key: key, Value: value, Blind: true}))
}

// has requires that a node has these values of a key, and returns their context.
func (c *cluster) has(ctx context.Context, id machine.NodeID, key string, values ...string) string {
	c.Helper()
	found, err := c.nodes[id].Read(ctx, key)
	require.NoError(c, err)
	require.Equal(c, values, found.Values, "%q at node %d", key, id)
	return found.Context
}
