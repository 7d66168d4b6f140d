package tenet_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	kvclient "github.com/tenet-go/tenet/kv/client"
	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// The holder is partitioned, so it cannot learn that the server has lost its disk.
func TestLockServerWaitsOutTheLongestTTL(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ttl = time.Minute
		network, disk := transporttest.NewLocal(1), disktest.New(1)
		start := func(ctx context.Context) (*tenet.Locks, error) {
			node := tenet.Config{ID: 1, Peers: tenet.Peers{1: "server:1"}, SegmentBytes: 1 << 16, Folder: disk.Folder(), Network: network.Host("server")}
			return tenet.StartLocks(ctx, node, lock.Config{LongestTTL: ttl})
		}
		server, err := start(background)
		require.NoError(t, err)
		require.NoError(t, server.Shutdown(background))

		short, cancel := context.WithTimeout(background, time.Second)
		defer cancel()
		server, err = start(short)
		require.NoError(t, err, "a restart with its data does not wait")
		conn := replicated.NewClient([]string{"server:1"}, replicated.ClientConfig{Network: network.Host("client")})
		defer func() { require.NoError(t, conn.Close()) }()
		holder, err := lock.New(conn, lock.Config{TTL: ttl})
		require.NoError(t, err)
		held, err := holder.Lock(background, "a")
		require.NoError(t, err)
		network.Isolate("client")
		require.NoError(t, server.Shutdown(background))

		disk = disktest.New(2)
		_, err = start(short)
		require.ErrorIs(t, err, context.DeadlineExceeded)
		server, err = start(background) // the interrupted start has not counted
		require.NoError(t, err)
		next, err := server.Lock(background, "a")
		require.NoError(t, err)
		require.ErrorIs(t, held.Context().Err(), context.Canceled)
		require.Greater(t, next.Token(), held.Token())
		require.NoError(t, next.Unlock(background))
		require.NoError(t, server.Shutdown(background))
	})
}

// The same at default settings, on a machine of its own.
func TestInitWaitsForEarlierHolders(t *testing.T) {
	for name, withNames := range map[string]bool{"with IDs": false, "with names": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				network := transporttest.New(1)
				operator := replicated.ClientConfig{Network: network.Host("operator")}
				create := func() *tenet.Locks {
					node := simulated(1, 1, disktest.New(1), network)
					if withNames {
						node = namedAs(node, "node1")
					}
					var server *tenet.Locks
					started := make(chan error)
					go func() {
						var err error
						server, err = tenet.StartLocks(t.Context(), node, lock.Config{})
						started <- err
					}()
					_, err := tenet.Init(inTenSeconds(t), "node1:1", operator)
					require.ErrorContains(t, err, "nothing was changed: the init must wait 1m0s")
					_, err = tenet.Init(t.Context(), "node1:1", operator)
					require.NoError(t, err)
					require.NoError(t, <-started)
					t.Cleanup(func() { _ = server.Shutdown(background) }) // it may have stopped
					return server
				}
				old := create()
				conn, err := replicated.Dial(t.Context(), []string{"node1:1"}, replicated.ClientConfig{Network: network.Host("worker")})
				require.NoError(t, err)
				defer func() { require.NoError(t, conn.Close()) }()
				worker, err := lock.New(conn, lock.Config{TTL: lock.DefaultLongestTTL})
				require.NoError(t, err)
				defer worker.Close(inTenSeconds(t)) //nolint:errcheck // it has lost its session
				held, err := worker.Lock(t.Context(), "payroll")
				require.NoError(t, err)
				network.Isolate("worker")
				require.NoError(t, old.Shutdown(background))

				err = untilShutdown(create().Lock(t.Context(), "payroll"))
				require.NoError(t, err)
				require.Error(t, held.Context().Err(), "the lock has two holders")
			})
		})
	}
}

func TestAWrongIDIsReportedBeforeTheWait(t *testing.T) {
	node := tenet.Config{ID: 2, Peers: tenet.Peers{1: "localhost:1"}, Folder: disktest.New(1).Folder()}
	_, err := tenet.StartLocks(t.Context(), node, lock.Config{LongestTTL: time.Hour})
	require.ErrorContains(t, err, "no address for this node (ID 2)")
}

func TestAKVClientOfALockServerIsToldSo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		node := tenet.Config{ID: 1, Peers: tenet.Peers{1: "server:1"}, Folder: disktest.New(1).Folder(), Network: network.Host("server")}
		server, err := tenet.StartLocks(background, node, lock.Config{})
		require.NoError(t, err)
		conn := replicated.NewClient([]string{"server:1"}, replicated.ClientConfig{Network: network.Host("client")})
		keys := kv.In[int](kvclient.New(conn), "")

		_, err = keys.Put(background, "k", 1)
		require.ErrorContains(t, err, "or another service")
		require.ErrorIs(t, err, tenet.ErrNotApplied)
		_, err = keys.Get(background, "k")
		require.ErrorContains(t, err, "or another service")

		require.NoError(t, conn.Close())
		require.NoError(t, server.Shutdown(background))
	})
}

func startLockServer(t *testing.T, node tenet.Config, c lock.Config) *tenet.Locks {
	s, err := tenet.StartLocks(t.Context(), node, c)
	require.NoError(t, err)
	t.Cleanup(func() { _ = s.Shutdown(background) }) // it may have stopped
	return s
}

// The lock is granted after the backup, and its holder is partitioned from the restored cluster.
func TestARestoredLockServiceWaitsForEarlierHolders(t *testing.T) {
	for name, withNames := range map[string]bool{"with IDs": false, "with names": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				network := transporttest.NewLocal(1)
				old := startLockServer(t, simulated(1, 1, disktest.New(1), network), lock.Config{})
				var backup bytes.Buffer
				require.NoError(t, old.Node().Backup(t.Context(), &backup))
				conn, err := replicated.Dial(t.Context(), []string{"node1:1"}, replicated.ClientConfig{Network: network.Host("worker")})
				require.NoError(t, err)
				defer func() { require.NoError(t, conn.Close()) }()
				worker, err := lock.New(conn, lock.Config{TTL: lock.DefaultLongestTTL})
				require.NoError(t, err)
				defer worker.Close(inTenSeconds(t)) //nolint:errcheck // it has lost its session
				held, err := worker.Lock(t.Context(), "payroll")
				require.NoError(t, err)
				network.Isolate("worker")
				require.NoError(t, old.Shutdown(background))

				restored := simulated(1, 1, disktest.New(2), network)
				require.NoError(t, replicated.Restore(restored, &backup))
				asked := restored
				if withNames { // the call goes to a node that joins
					restored, asked = namedAs(restored, "node1"), namedAs(simulated(2, 2, disktest.New(3), network), "node2")
					startLockServer(t, restored, lock.Config{})
				}
				s := startLockServer(t, asked, lock.Config{})
				if !withNames {
					status, err := s.Node().Status()
					require.NoError(t, err)
					require.Contains(t, strings.Join(status.Problems(), "; "), "in its first 1m0s")
				}
				err = untilShutdown(s.Lock(t.Context(), "payroll"))
				require.NoError(t, err)
				require.Error(t, held.Context().Err(), "the lock has two holders")

				require.NoError(t, s.Shutdown(background))
				_, err = startLockServer(t, asked, lock.Config{}).Lock(inTenSeconds(t), "other")
				require.NoError(t, err, "a restart does not wait again")
			})
		})
	}
}

func namedAs(c tenet.Config, name string) tenet.Config {
	c.ID, c.Peers, c.Listen = 0, nil, name+":1"
	c.Naming = replicated.Naming{Name: name, Seeds: []string{"node1:1"}, Founders: []string{"node1"}}
	return c
}

func TestAClientCannotExceedTheLongestTTL(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		startLockServer(t, simulated(1, 1, disktest.New(1), network), lock.Config{LongestTTL: time.Hour})
		conn, err := replicated.Dial(t.Context(), []string{"node1:1"}, replicated.ClientConfig{Network: network.Host("worker")})
		require.NoError(t, err)
		defer func() { require.NoError(t, conn.Close()) }()
		lockFor := func(ttl time.Duration) error {
			locks, err := lock.New(conn, lock.Config{TTL: ttl})
			require.NoError(t, err)
			err = untilShutdown(locks.Lock(t.Context(), "a"))
			require.NoError(t, locks.Close(t.Context()))
			return err
		}
		require.NoError(t, lockFor(time.Hour))
		err = lockFor(time.Hour + time.Second)
		require.ErrorIs(t, err, tenet.ErrNotApplied)
		require.ErrorContains(t, err, "the cluster allows at most 1h0m0s")
	})
}

// booking holds the lock service in a field.
type booking struct{ locks *lock.Service }

func (b *booking) Apply(index uint64, command string) string { return b.locks.Apply(index, command) }
func (b *booking) Snapshot() io.WriterTo                     { return b.locks.Snapshot() }
func (b *booking) Renumber(origin string, now time.Time)     { b.locks.Renumber(origin, now) }

func (b *booking) Restore(in io.Reader) error {
	b.locks = lock.NewService()
	return b.locks.Restore(in)
}

func TestALockServiceInAFieldOnAServerWaitsToo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.New(1)
		start := func(c tenet.Config) (*replicated.Server, *replicated.Node) {
			server, err := replicated.Open(c)
			require.NoError(t, err)
			node, err := server.Start(t.Context(), 1, &booking{lock.NewService()})
			require.NoError(t, err)
			return server, node
		}
		server, node := start(simulated(1, 1, disktest.New(1), network))
		began := time.Now()
		_, err := tenet.Init(t.Context(), "node1:1", replicated.ClientConfig{Network: network.Host("operator")})
		require.NoError(t, err)
		require.GreaterOrEqual(t, time.Since(began), lock.DefaultLongestTTL, "the init")
		var backup bytes.Buffer
		require.NoError(t, node.Backup(t.Context(), &backup))
		require.NoError(t, errors.Join(node.Close(t.Context()), server.Close()))

		restored := simulated(1, 1, disktest.New(2), network)
		require.NoError(t, replicated.Restore(restored, &backup))
		timeToServe := func() time.Duration {
			began := time.Now()
			server, node := start(restored)
			require.NoError(t, node.Read(t.Context(), func() {}))
			waited := time.Since(began)
			require.NoError(t, errors.Join(node.Close(t.Context()), server.Close()))
			return waited
		}
		require.GreaterOrEqual(t, timeToServe(), lock.DefaultLongestTTL, "the first start after a restore")
		require.Less(t, timeToServe(), lock.DefaultLongestTTL/2, "a restart")
	})
}
