package cluster

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv/shard/workload"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // simulations make much garbage
	goleak.VerifyTestMain(m)
}

// world is a cluster on simulated disks and networks, in virtual time. Its first
// nodes are 1, 2 and 3, with three shards.
type world struct {
	t      *testing.T
	seed   uint64
	net    *transporttest.Net
	change func(*Config)
	disks  map[machine.NodeID]*disktest.Disk

	mu    sync.Mutex
	nodes map[machine.NodeID]*Store
}

const firstNodes = 3

func name(id machine.NodeID) string    { return fmt.Sprintf("node%d", id) }
func address(id machine.NodeID) string { return name(id) + ":7000" }

func simulate(t *testing.T, seed uint64, change func(*Config), f func(*testing.T, *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, seed: seed, net: transporttest.NewLocal(seed), change: change, disks: map[machine.NodeID]*disktest.Disk{}, nodes: map[machine.NodeID]*Store{}}
		defer func() {
			for id := range w.nodes {
				w.crash(id)
			}
		}()
		for id := machine.NodeID(1); id <= firstNodes; id++ {
			w.start(id)
		}
		f(t, w)
	})
}

func (w *world) config(id machine.NodeID) Config {
	if w.disks[id] == nil {
		for other := range w.disks {
			w.net.Delay(name(id), name(other), time.Millisecond, 5*time.Millisecond)
			w.net.Delay(name(other), name(id), time.Millisecond, 5*time.Millisecond)
		}
		w.disks[id] = disktest.New(w.seed + uint64(id))
	}
	c := Config{Splits: workload.Splits(), Config: replicated.Config{
		ID: id, Peers: replicated.Peers{1: address(1), 2: address(2), 3: address(3), id: address(id)}, Join: id > firstNodes,
		Folder: w.disks[id].Folder(), Network: w.net.Host(name(id)), SegmentBytes: 64 << 10, SnapshotBytes: 16 << 10,
	}}
	if w.change != nil {
		w.change(&c)
	}
	return c
}

func (w *world) start(id machine.NodeID) {
	s, err := Start(w.t.Context(), w.config(id))
	require.NoError(w.t, err)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.nodes[id] = s
}

// at returns the store of a node's last start.
func (w *world) at(id machine.NodeID) *Store {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.nodes[id]
}

// crash cuts the power of a node.
func (w *world) crash(id machine.NodeID) {
	w.net.Crash(name(id))
	w.disks[id].Crash()
	over, cancel := context.WithCancel(context.Background())
	cancel()
	_ = w.at(id).Close(over) // its disk and network are gone
}

// within returns a context that ends after a virtual time.
func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}
