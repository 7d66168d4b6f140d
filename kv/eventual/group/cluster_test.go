package group_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// cluster is processes on simulated machines, in virtual time.
type cluster struct {
	*testing.T
	config  group.Config
	first   int // how many nodes there are at first
	network *transporttest.Net
	disks   map[machine.NodeID]*disktest.Disk
	hosts   map[machine.NodeID]*host.Host
	nodes   map[machine.NodeID]*group.Store
}

func name(id machine.NodeID) string { return fmt.Sprintf("node%d", id) }

func newCluster(t *testing.T, nodes int, c group.Config) *cluster {
	t.Helper()
	if c.Partitions == 0 {
		c.Partitions = 16
	}
	s := &cluster{t, c, nodes, transporttest.NewLocal(1), map[machine.NodeID]*disktest.Disk{}, map[machine.NodeID]*host.Host{}, map[machine.NodeID]*group.Store{}}
	t.Cleanup(func() {
		for _, h := range s.hosts {
			_ = h.Close()
		}
	})
	for id := range machine.NodeID(nodes) {
		s.start(id + 1)
	}
	return s
}

// open opens the host of a node, which joins if it is not among the first. It is
// given the addresses of the first nodes, and of further ones.
func (s *cluster) open(id machine.NodeID, further ...machine.NodeID) *host.Host {
	s.Helper()
	if s.disks[id] == nil {
		s.disks[id] = disktest.New(uint64(id))
	}
	peers := map[machine.NodeID]string{id: name(id) + ":1"}
	for peer := range machine.NodeID(s.first) {
		peers[peer+1] = name(peer+1) + ":1"
	}
	for _, peer := range further {
		peers[peer] = name(peer) + ":1"
	}
	h, err := host.Open(host.Config{
		ID: id, Cluster: "test", Listen: peers[id], Peers: peers, Dynamic: true, Join: int(id) > s.first,
		SegmentBytes: 64 << 10, Folder: s.disks[id].Folder(), Network: s.network.Host(name(id)),
	})
	require.NoError(s, err)
	s.hosts[id] = h
	return h
}

func (s *cluster) start(id machine.NodeID, further ...machine.NodeID) {
	s.Helper()
	store, err := group.Start(s.open(id, further...), s.config)
	require.NoError(s, err)
	s.nodes[id] = store
}

func (s *cluster) crash(id machine.NodeID) {
	s.network.Crash(name(id))
	s.disks[id].Crash()
	_ = s.hosts[id].Close() // what is left of the process: its disk is gone
	delete(s.nodes, id)
}

func (s *cluster) put(id machine.NodeID, key, value string) {
	s.Helper()
	require.NoError(s, s.nodes[id].Write(s.Context(), kv.Write{Key: key, Value: value, Blind: true}))
}

func (s *cluster) read(id machine.NodeID, key string) kv.Siblings {
	s.Helper()
	found, err := s.nodes[id].Read(s.Context(), key)
	require.NoError(s, err)
	return found
}

func (s *cluster) status(id machine.NodeID) group.Status {
	s.Helper()
	status, err := s.nodes[id].Status(s.Context())
	require.NoError(s, err)
	return status
}

func (s *cluster) change(at machine.NodeID, to ...machine.NodeID) {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.Context(), 30*time.Second)
	defer cancel()
	require.NoError(s, s.nodes[at].Change(ctx, nodes(to...)))
}

// entries counts the entries of all nodes that run.
func (s *cluster) entries() (n int) {
	for id := range s.nodes {
		n += s.status(id).Entries
	}
	return n
}

// Virtual times: until silent nodes are suspected, and until connections are made
// again and all is compared.
const (
	suspicion = 1500 * time.Millisecond
	healing   = 8 * time.Second
)

func key(i int) string { return fmt.Sprintf("key%03d", i) }

func nodes(ids ...machine.NodeID) (all []ring.Node) {
	for _, id := range ids {
		all = append(all, ring.Node{ID: id})
	}
	return all
}
