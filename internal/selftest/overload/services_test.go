//go:build extended

package overload

import (
	"context"
	"fmt"
	"log/slog"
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
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/coordinator"
	commit "github.com/tenet-go/tenet/twopc/paxoscommit/group"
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
	"eventual, one key": func(h *host.Host) (writer, error) {
		s, err := eventual.Start(h, eventual.Config{Partitions: 16})
		return func(ctx context.Context, _ string) error { return s.Write(ctx, kv.Write{Key: "hot", Blind: true}) }, err
	},
	"commit": func(h *host.Host) (writer, error) {
		n, err := commit.Start(h, commit.Config{Manager: instant{}})
		return func(ctx context.Context, _ string) error {
			txn, err := n.Begin(ctx)
			for id := machine.NodeID(1); id <= 2 && err == nil; id++ {
				_, err = txn.Enlist(ctx, id, "work")
			}
			if err != nil {
				return err
			}
			return txn.Commit(ctx)
		}, err
	},
}

// instant is a resource manager that takes no time.
type instant struct{}

func (instant) Enlist(twopc.Txn, string) (string, error) { return "", nil }
func (instant) Restore(twopc.Txn, string) error          { return nil }
func (instant) Commit(twopc.Txn, string) error           { return nil }
func (instant) Abort(twopc.Txn) error                    { return nil }
func (instant) Forget(twopc.Txn)                         {}

// startCluster starts three nodes, and returns the last. delay is the time of their syncs.
func startCluster(t *testing.T, service string, delay *atomic.Int64) (write writer) {
	// Some syncs hold a mutex. If a goroutine blocked on it, virtual time would stop.
	sched.PollLocks.Store(true)
	t.Cleanup(func() { sched.PollLocks.Store(false) })

	network, peers := transporttest.NewLocal(1), map[machine.NodeID]string{1: "node1:1", 2: "node2:1", 3: "node3:1"}
	for id := machine.NodeID(1); id <= 3; id++ {
		h, err := host.Open(host.Config{
			ID: id, Cluster: "test", Listen: peers[id], Peers: peers, SegmentBytes: 1 << 20, Logger: slog.New(slog.DiscardHandler),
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
	var delay atomic.Int64
	write := startCluster(t, service, &delay)
	delay.Store(int64(b.before))
	require.NoError(t, write(t.Context(), "first"))
	delay.Store(int64(b.during))
	return offer(t, b.writes, b.gap, b.timeout, func(ctx context.Context, i int) error { return write(ctx, fmt.Sprint(i)) })
}

// offer starts a call after each gap, and returns the number of failures.
func offer(t *testing.T, calls int, gap, timeout time.Duration, call func(ctx context.Context, i int) error) int64 {
	var failed atomic.Int64
	var callers sync.WaitGroup
	for i := range calls {
		callers.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			defer cancel()
			if err := call(ctx, i); err != nil && failed.Add(1) == 1 {
				t.Log(err)
			}
		})
		time.Sleep(gap)
	}
	callers.Wait()
	return failed.Load()
}

func TestABurstOfWritesSharesItsSyncs(t *testing.T) {
	const slow = 200 * time.Millisecond
	for name, b := range map[string]burst{
		"at once":             {writes: 600, before: slow, during: slow, timeout: 10 * slow},
		"a longer deadline":   {writes: 1000, before: slow, during: slow, timeout: 11 * slow},
		"over three syncs":    {writes: 600, before: slow, during: slow, gap: time.Millisecond, timeout: 10 * slow},
		"the disk slows down": {writes: 600, during: slow, timeout: 10 * slow},
		"beyond its timeout":  {writes: 1000, before: slow / 2, during: slow / 2, gap: 2 * time.Millisecond, timeout: 9 * slow},
	} {
		for _, service := range []string{"counter", "causal", "eventual", "eventual, one key"} {
			t.Run(name+"/"+service, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { require.Zero(t, b.failures(t, service)) })
			})
		}
	}
}

func TestABurstWithTightDeadlinesIsServed(t *testing.T) {
	const sync = 10 * time.Millisecond
	for _, test := range []struct {
		service string
		writes  int
		gap     time.Duration
		syncs   time.Duration // until the deadline
	}{
		{"counter", 2000, sync / 200, 5},
		{"counter", 1000, 0, 4},
		{"counter", 3000, sync / 50, 3},
		{"causal", 1000, sync / 100, 3},
		{"eventual", 1000, sync / 100, 7},
		{"eventual, one key", 10, sync / 100, 6},
		{"commit", 1000, sync / 100, 10},
		{"commit", 500, 0, 10},
		{"commit", 1000, sync / 20, 8},
	} {
		b := burst{writes: test.writes, before: sync, during: sync, gap: test.gap, timeout: test.syncs * sync}
		t.Run(fmt.Sprintf("%s, %d every %v", test.service, test.writes, test.gap), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { require.Zero(t, b.failures(t, test.service)) })
		})
	}
}

func TestTimeoutsOfOneKeyDoNotAddUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var delay atomic.Int64
		write := startCluster(t, "eventual, one key", &delay)
		require.NoError(t, write(t.Context(), ""))
		const outage = time.Minute
		delay.Store(int64(outage))
		begun := time.Now()
		failed := offer(t, 200, time.Millisecond, time.Hour, func(ctx context.Context, _ int) error { return write(ctx, "") })
		require.EqualValues(t, 200, failed)
		require.Less(t, time.Since(begun), 10*time.Second, "in virtual time")
		delay.Store(0)
		time.Sleep(outage) // so that the syncs end
	})
}

// unlimited is a resource without a bottleneck.
type unlimited struct{}

func (unlimited) Prepare(context.Context, string) error     { return nil }
func (unlimited) Commit(context.Context, string) error      { return nil }
func (unlimited) Abort(context.Context, string) error       { return nil }
func (unlimited) Recover(context.Context) ([]string, error) { return nil, nil }

func TestSlowTransactionsAreNoOverload(t *testing.T) {
	for _, test := range []struct {
		percent int // of the transactions are slow
		slow    time.Duration
	}{{5, 500 * time.Millisecond}, {50, 5 * time.Second}, {95, 900 * time.Millisecond}, {100, 3 * time.Second}} {
		t.Run(fmt.Sprint(test), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, err := coordinator.Open(t.Context(), coordinator.Config{
					Folder: disktest.New(1).Folder(), Resources: map[string]coordinator.Resource{"orders": unlimited{}},
				})
				require.NoError(t, err)
				defer func() { require.NoError(t, c.Close()) }()
				var delayed atomic.Int64
				failed := offer(t, 1500, 5*time.Millisecond, 10*time.Second, func(ctx context.Context, i int) error {
					work := 2 * time.Millisecond
					if i*test.percent%100 < test.percent {
						work = test.slow
					}
					called := time.Now()
					return c.Run(ctx, func(_ context.Context, tx *coordinator.Tx) error {
						if time.Since(called) > 0 { // virtual
							delayed.Add(1)
						}
						time.Sleep(work)
						_, err := tx.Branch("orders")
						return err
					})
				})
				require.Zero(t, failed)
				require.Zero(t, delayed.Load())
			})
		})
	}
}
