package group_test

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/causal/group"
)

func TestShutdownWaitsForAPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		c, ctx := newCluster(t, group.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}), t.Context()
		time.Sleep(time.Second) // virtual time, in which they connect
		c.nodes[2].Close()
		c.network.Isolate(name(3))
		c.put(ctx, 3, "k", "last")
		time.AfterFunc(500*time.Millisecond, func() { c.network.Rejoin(name(3)) })
		require.NoError(t, c.nodes[3].Shutdown(ctx))
		synctest.Wait()
		c.has(ctx, 1, "k", "last")
		require.Empty(t, log.String())

		c.put(ctx, 1, "k", "alone")
		require.NoError(t, c.nodes[1].Shutdown(ctx))
		require.Contains(t, log.String(), "no peer has confirmed")
	})
}

func TestShutdownIgnoresPeersOfTheHostOutsideTheStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		c, ctx := newCluster(t, group.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}), t.Context()
		c.nodes[2].Close()
		c.nodes[3].Close()
		require.NoError(t, c.nodes[1].SetPeers(ctx, nil))
		c.put(ctx, 1, "k", "alone")
		require.NoError(t, c.nodes[1].Shutdown(ctx))
		require.Empty(t, log.String())
	})
}
