package client

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// replaceCluster gives all nodes empty disks, and restores a backup unless it is nil.
func replaceCluster(t *testing.T, c *replicatedtest.Cluster, backup []byte) {
	ids := c.ConfigOf(1).Peers.IDs()
	for _, id := range ids {
		c.Crash(id)
		c.Replace(id)
		if backup != nil {
			require.NoError(t, replicated.Restore(c.ConfigOf(id), bytes.NewReader(backup)))
		}
	}
	for _, id := range ids {
		c.Start(id)
	}
	c.Leader()
}

// The next renewal is 15 minutes away, and the client makes no other call.
func TestAHolderGivesUpWhenItMeetsAnotherCluster(t *testing.T) {
	type wrapped struct{ Log } // hides SameCluster
	for name, test := range map[string]struct{ restored, wrapped bool }{
		"empty disks": {}, "empty disks and a wrapped client": {wrapped: true}, "restored": {restored: true},
	} {
		t.Run(name, func(t *testing.T) {
			cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
				conn := replicated.NewClient([]string{"node1:7000"}, replicated.ClientConfig{Network: c.Network.Host("client")})
				defer func() { require.NoError(t, conn.Close()) }()
				var log Log = conn
				if test.wrapped {
					log = wrapped{conn}
				}
				l, err := New(log, Config{TTL: time.Hour})
				require.NoError(t, err)
				var ended []<-chan struct{}
				var held *Held
				for _, r := range []Request{{Name: "lock"}, {Name: "semaphore", Limit: 3}, {Name: "shared", Limit: lock.Unlimited}} {
					held, err = l.Request(t.Context(), r)
					require.NoError(t, err)
					ended = append(ended, held.Context().Done())
				}
				waiting := waits(func() error { _, err := l.Lead(t.Context(), "lock", "candidate"); return err })
				var backup bytes.Buffer
				if test.restored {
					require.NoError(t, c.Node(1).Backup(t.Context(), &backup))
				}

				replaceCluster(t, c, backup.Bytes())
				time.Sleep(2 * time.Second) // virtual
				for _, done := range ended {
					require.True(t, closed(done))
				}
				require.ErrorIs(t, context.Cause(held.Context()), ErrExpired)
				require.ErrorIs(t, <-waiting, ErrExpired)
			})
		})
	}
}

// Without a waiter, only the holder's own queries can meet the new cluster.
func TestAnIdleHolderMeetsAnotherCluster(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		conn := replicated.NewClient([]string{"node1:7000"}, replicated.ClientConfig{Network: c.Network.Host("client")})
		defer func() { require.NoError(t, conn.Close()) }()
		l, err := New(conn, Config{TTL: time.Hour})
		require.NoError(t, err)
		done := must(t, l, "a").Context().Done()

		for _, id := range c.ConfigOf(1).Peers.IDs() {
			c.Crash(id)
			c.Start(id)
		}
		time.Sleep(20 * time.Second) // virtual
		require.False(t, closed(done), "a restart is no other cluster")

		replaceCluster(t, c, nil)
		time.Sleep(2 * time.Second) // virtual
		require.True(t, closed(done))
		_, err = l.Lock(t.Context(), "a")
		require.ErrorIs(t, err, replicated.ErrReplaced)
	})
}

func closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
