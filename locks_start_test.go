package tenet_test

import (
	"context"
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
		require.NoError(t, server.Shutdown(background))
	})
}

func TestAWrongIDIsReportedBeforeTheWait(t *testing.T) {
	node := tenet.Config{ID: 2, Peers: tenet.Peers{1: "server:1"}, Folder: disktest.New(1).Folder()}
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
