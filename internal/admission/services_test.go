package admission_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	counter "github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
)

// slowFolder delays each sync of a file by the same time, whatever was written.
type slowFolder struct {
	disk.Folder
	delay *atomic.Int64
}

func (f slowFolder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	return slowFolder{sub, f.delay}, err
}

func (f slowFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	return slowFile{file, f.delay}, err
}

func (f slowFolder) Open(name string) (disk.File, error) {
	file, err := f.Folder.Open(name)
	return slowFile{file, f.delay}, err
}

type slowFile struct {
	disk.File
	delay *atomic.Int64
}

func (f slowFile) Sync() error {
	time.Sleep(time.Duration(f.delay.Load()))
	return f.File.Sync()
}

type writer func(ctx context.Context, key string) error

var services = map[string]func(*host.Host) (writer, error){
	"counter": func(h *host.Host) (writer, error) {
		c, err := counter.Start(h, counter.Config{})
		return func(ctx context.Context, _ string) error { return c.Add(ctx, 1) }, err
	},
	"causal": func(h *host.Host) (writer, error) {
		s, err := causal.Start(h, causal.Config{})
		return func(ctx context.Context, key string) error { return s.Write(ctx, kv.Write{Key: key}) }, err
	},
	"eventual": func(h *host.Host) (writer, error) {
		s, err := eventual.Start(h, eventual.Config{Partitions: 16})
		return func(ctx context.Context, key string) error { return s.Write(ctx, kv.Write{Key: key}) }, err
	},
}

// startCluster starts three nodes, and returns the last. delay is the time of their syncs.
func startCluster(t *testing.T, service string, delay *atomic.Int64) (write writer) {
	network, peers := transporttest.New(1), map[machine.NodeID]string{1: "node1:1", 2: "node2:1", 3: "node3:1"}
	for id := machine.NodeID(1); id <= 3; id++ {
		h, err := host.Open(host.Config{
			ID: id, Cluster: "test", Listen: peers[id], Peers: peers, SegmentBytes: 1 << 20,
			Folder: slowFolder{disktest.New(1).Folder(), delay}, Network: network.Host(fmt.Sprintf("node%d", id)),
		})
		require.NoError(t, err)
		t.Cleanup(func() {
			delay.Store(0)
			require.NoError(t, h.Close())
		})
		write, err = services[service](h)
		require.NoError(t, err)
	}
	time.Sleep(3 * time.Second) // virtual time, in which they connect
	return write
}

// burst is a number of writes, each gap after the last.
type burst struct {
	writes int
	// before is the time of a sync until the burst, and during from then on.
	before, during time.Duration
	gap, timeout   time.Duration
}

func (b burst) failures(t *testing.T, service string) int64 {
	var delay, failed atomic.Int64
	write := startCluster(t, service, &delay)
	delay.Store(int64(b.before))
	require.NoError(t, write(t.Context(), "first"))
	delay.Store(int64(b.during))
	var writers sync.WaitGroup
	for i := range b.writes {
		writers.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), b.timeout)
			defer cancel()
			if write(ctx, fmt.Sprint(i)) != nil {
				failed.Add(1)
			}
		})
		time.Sleep(b.gap)
	}
	writers.Wait()
	return failed.Load()
}

func TestABurstOfWritesSharesItsSyncs(t *testing.T) {
	const slow = 200 * time.Millisecond
	for name, b := range map[string]burst{
		"at once":             {writes: 600, before: slow, during: slow, timeout: 10 * slow},
		"over three syncs":    {writes: 600, before: slow, during: slow, gap: time.Millisecond, timeout: 10 * slow},
		"the disk slows down": {writes: 600, during: slow, timeout: 10 * slow},
		"beyond its timeout":  {writes: 1000, before: slow / 2, during: slow / 2, gap: 2 * time.Millisecond, timeout: 9 * slow},
	} {
		for service := range services {
			t.Run(name+"/"+service, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { require.Zero(t, b.failures(t, service)) })
			})
		}
	}
}
