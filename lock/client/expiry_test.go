package client

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

func TestTryLockAfterDeadHolder(t *testing.T) {
	for _, tries := range [][]time.Duration{{12 * time.Second}, {9 * time.Second, 3 * time.Second}} {
		cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
			l := at(t, c, 1, Config{})
			must(t, outside(t, c, Config{}), "a")
			c.Network.Isolate("client")
			for i, wait := range tries {
				time.Sleep(wait) // virtual
				if _, err := l.TryLock(t.Context(), "a"); i < len(tries)-1 {
					require.ErrorIs(t, err, ErrBusy, "the TTL of 10 s has not passed")
				} else {
					require.NoError(t, err)
				}
			}
		})
	}
}

func TestCloseDoesNotWaitForATick(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		must(t, outside(t, c, Config{}), "a")
		c.Network.Isolate("client")
		time.Sleep(time.Second) // virtual
		c.Crash(2)
		c.Crash(3)
		time.Sleep(3 * time.Second) // the tick of node 1 finds no quorum
		require.NoError(t, c.Node(1).Close(limited(t, time.Second)))
	})
}

func TestServiceWithoutNewService(t *testing.T) {
	replicatedtest.Run(t, replicatedtest.Config{App: func() rsm.StateMachine { return &Service{Table: lock.NewTable()} }}, func(t *testing.T, c *replicatedtest.Cluster) {
		_, err := at(t, c, 1, Config{}).TryLock(t.Context(), "a")
		require.NoError(t, err)
	})
}
