//go:build extended

package tenet_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	countergroup "github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	eventual "github.com/tenet-go/tenet/kv/eventual/group"
	lock "github.com/tenet-go/tenet/lock/client"
	register "github.com/tenet-go/tenet/paxos/group"
)

// disks are those of a cluster of three.
type disks []*disktest.Disk

func startOnDisks[S tenet.Service](t *testing.T, start func(tenet.Config) (S, error)) (nodes []S, all disks) {
	network := transporttest.NewLocal(1)
	peers := tenet.Peers{1: "n1:1", 2: "n2:1", 3: "n3:1"}
	for _, id := range peers.IDs() {
		d := disktest.New(1)
		node, err := start(tenet.Config{
			ID: id, Peers: peers, SegmentBytes: 1 << 17, Logger: slog.New(slog.DiscardHandler),
			Folder: d.Folder(), Network: network.Host(fmt.Sprint("n", id)),
		})
		require.NoError(t, err)
		t.Cleanup(func() { _ = node.Shutdown(inTenSeconds(t)) }) // the last node has no majority
		nodes = append(nodes, node)
		all = append(all, d)
	}
	time.Sleep(5 * time.Second) // the nodes connect, and prepare their next segments
	return nodes, all
}

func (all disks) fill() {
	for _, d := range all {
		d.Limit(d.Used())
	}
}

func (all disks) free() {
	for _, d := range all {
		d.Limit(0)
	}
	time.Sleep(2 * time.Second)
}

// writeUntilRefused returns the number of writes that have succeeded.
func writeUntilRefused(t *testing.T, write func(i int) error) int {
	for i := range 2000 {
		if err := write(i); err != nil {
			require.ErrorIs(t, err, tenet.ErrLogFull)
			require.ErrorIs(t, err, tenet.ErrNotApplied)
			return i
		}
		// A write waits only for a quorum. A replica that lagged by a hundred writes would
		// store them in one frame, which exceeds these small segments, and so would pause.
		synctest.Wait()
	}
	t.Fatal("no write was refused")
	return 0
}

var kilobyte = strings.Repeat("x", 1000)

type weakStore interface {
	tenet.Service
	Read(ctx context.Context, key string) (kv.Siblings, error)
	Write(ctx context.Context, w kv.Write) error
	Health(ctx context.Context) host.Health
}

func TestWeakStoresOutlastFullDisks(t *testing.T) {
	for name, start := range map[string]func(tenet.Config) (weakStore, error){
		"causal":   func(c tenet.Config) (weakStore, error) { return tenet.StartCausal(background, c, causal.Config{}) },
		"eventual": func(c tenet.Config) (weakStore, error) { return tenet.StartEventual(background, c, eventual.Config{}) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				nodes, disks := startOnDisks(t, start)
				write := func(i int) error {
					return nodes[0].Write(inTenSeconds(t), kv.Write{Key: fmt.Sprint(i), Value: kilobyte})
				}
				disks.fill()
				written := writeUntilRefused(t, write)
				time.Sleep(time.Minute)
				for _, n := range nodes {
					found, err := n.Read(inTenSeconds(t), fmt.Sprint(written-1))
					require.NoError(t, err)
					require.Len(t, found.Values, 1)
					health := n.Health(background)
					require.True(t, health.Ready)
					require.Contains(t, fmt.Sprint(health.Problems), "no space left on device")
				}

				disks.free()
				require.NoError(t, write(written))
				for _, n := range nodes {
					require.Empty(t, n.Health(background).Problems)
				}
			})
		})
	}
}

func TestARegisterOutlastsFullDisks(t *testing.T) {
	for name, places := range map[string][]int{"all": {0, 1, 2}, "the writer's": {0}, "the others": {1, 2}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				nodes, all := startRegister(t)
				grow := func(int) error {
					return nodes[0].Update(inTenSeconds(t), func(old string) (string, error) { return old + kilobyte, nil })
				}
				var full disks
				for _, place := range places {
					full = append(full, all[place])
				}
				full.fill()
				written := writeUntilRefused(t, grow)

				full.free()
				require.NoError(t, grow(0))
				value, err := nodes[1].Read(inTenSeconds(t))
				require.NoError(t, err)
				size := len(value) // a failure would print the value
				require.Equal(t, (written+1)*len(kilobyte), size)
			})
		})
	}
}

func TestARegisterNeedsRoomOnlyAtAQuorum(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, all := startRegister(t)
		all[2:].fill()
		for range 150 {
			err := nodes[0].Update(inTenSeconds(t), func(old string) (string, error) { return old + kilobyte, nil })
			require.NoError(t, err)
		}
		require.Contains(t, fmt.Sprint(nodes[2].Health(background).Problems), "no space left on device")
		all.free()
	})
}

func startRegister(t *testing.T) ([]*register.Register[string], disks) {
	nodes, all := startOnDisks(t, func(c tenet.Config) (*register.Register[string], error) {
		return tenet.StartRegister[string](background, c, register.Config{})
	})
	for _, n := range nodes {
		require.NoError(t, n.Join(inTenSeconds(t)))
	}
	return nodes, all
}

// Its state is so small that the log can recycle its two segments forever.
func TestACounterKeepsWorkingOnFullDisks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, disks := startOnDisks(t, func(c tenet.Config) (*countergroup.Counter, error) {
			return tenet.StartCounter(background, c, countergroup.Config{})
		})
		disks.fill()
		for nodes[0].Health(background).Log.Bytes < 1<<19 {
			for range 100 {
				require.NoError(t, nodes[0].Add(background, 1))
			}
		}
		require.Contains(t, fmt.Sprint(nodes[0].Health(background).Problems), "no space left on device")
		disks.free()
		require.Empty(t, nodes[0].Health(background).Problems)
	})
}

func TestLocksOutlastFullDisks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, disks := startOnDisks(t, func(c tenet.Config) (*tenet.Locks, error) {
			return tenet.StartLocks(background, c, lock.Config{})
		})
		held, err := nodes[0].Lock(inTenSeconds(t), "job")
		require.NoError(t, err)
		next := make(chan error, 1)
		go func() {
			_, err := nodes[1].Lock(background, "job")
			next <- err
		}()

		disks.fill()
		writeUntilRefused(t, func(int) error {
			_, err := nodes[2].Node().Do(inTenSeconds(t), kilobyte) // which the service ignores
			return err
		})
		time.Sleep(time.Minute)
		require.Error(t, held.Context().Err(), "the holder cannot renew its lease")
		require.Error(t, <-next, "nor can the waiter, as without a quorum")

		disks.free()
		successor, err := nodes[1].Lock(background, "job")
		require.NoError(t, err)
		require.Greater(t, successor.Token(), held.Token())
		require.NoError(t, successor.Unlock(background))
	})
}

func TestALeaseDoesNotExpireWhileWritesAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes, disks := startOnDisks(t, func(c tenet.Config) (*tenet.KV, error) { return tenet.StartKV(background, c) })
		keys := kv.In[string](nodes[0], "")
		lease, err := nodes[0].Lease(inTenSeconds(t), 10*time.Second)
		require.NoError(t, err)
		_, err = keys.WithLease(lease.ID()).Put(inTenSeconds(t), "leased", "v")
		require.NoError(t, err)

		disks.fill()
		writeUntilRefused(t, func(i int) error {
			_, err := keys.Put(inTenSeconds(t), fmt.Sprint(i), kilobyte)
			return err
		})
		time.Sleep(time.Minute)
		_, err = keys.Get(inTenSeconds(t), "leased")
		require.NoError(t, err)

		disks.free()
		_, err = keys.Put(inTenSeconds(t), "after", "v")
		require.NoError(t, err)
	})
}
