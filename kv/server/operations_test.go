package server

import (
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestClientsLeaveConnectionsForProbesAndPeers(t *testing.T) {
	limit := &connLimit{max: 16, logger: slog.New(slog.DiscardHandler)}
	// accept returns those of 20 connections that a port admits.
	accept := func(limited func(net.Listener) net.Listener) (open []net.Conn) {
		port := newHandoff(&net.TCPAddr{})
		go func() {
			defer func() { _ = port.Close() }()
			for range 20 {
				conn, _ := net.Pipe()
				port.hand(&clientConn{Conn: conn})
			}
		}()
		for l := limited(port); ; {
			conn, err := l.Accept()
			if err != nil {
				return open
			}
			open = append(open, conn)
		}
	}
	clients := accept(func(l net.Listener) net.Listener { return limit.forClients(clientPort{Listener: l}) })
	require.Len(t, clients, 8)
	require.Len(t, accept(func(l net.Listener) net.Listener {
		return limit.forClients(clientPort{Listener: l, serves: OnlyMetrics})
	}), 2)
	require.Len(t, accept(limit.forPeers), 6)
	for range 2 {
		require.NoError(t, clients[0].Close())
	}
	require.Len(t, accept(limit.forPeers), 1)
}

func TestDashboardMetrics(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		const size = 100_000
		ctx, conn := t.Context(), c.dial(c.leader)
		value := func(s *Server, name string) float64 {
			text := must(io.ReadAll(c.web(nil, s).open("/metrics", nil).Body))
			found := regexp.MustCompile(`\netcd_` + name + `(?:\{.*\})? (.*)`).FindSubmatch(text)
			require.NotNil(t, found, name)
			return must(strconv.ParseFloat(string(found[1]), 64))
		}
		for _, key := range []string{"a", "a", "b"} {
			must(conn.Put(ctx, key, strings.Repeat("x", size)))
		}
		must(conn.Delete(ctx, "b"))
		must(conn.Get(ctx, "a"))
		require.NoError(t, c.follower.catchUp(ctx))
		require.InDelta(t, 3, value(c.follower, "mvcc_put_total"), 0)
		require.InDelta(t, 1, value(c.follower, "debugging_mvcc_keys_total"), 0)
		require.InEpsilon(t, 3*size, value(c.leader, "network_client_grpc_received_bytes_total"), 0.05)
		require.InEpsilon(t, size, value(c.leader, "network_client_grpc_sent_bytes_total"), 0.05)
		require.Greater(t, value(c.leader, "network_peer_sent_bytes_total"), 3.0*size)
		require.Greater(t, value(c.follower, "network_peer_received_bytes_total"), 3.0*size)
		time.Sleep(time.Second) // virtual
		require.InDelta(t, 1, value(c.leader, "network_peer_round_trip_time_seconds_count"), 0)

		require.Zero(t, value(c.leader, "server_proposals_pending"))
		c.isolate(c.leader)
		go func() { _, _ = conn.Put(ctx, "a", "") }()
		time.Sleep(100 * time.Millisecond)
		synctest.Wait()
		require.InDelta(t, 1, value(c.leader, "server_proposals_pending"), 0)
	})
}

// Release 20c9781 has neither a database nor stored settings.
func TestLegacyClusterIDSurvivesAnUpgrade(t *testing.T) {
	c := newDisks(t, 1)
	id := func() uint64 { return c.servers[0].header(0).ClusterId }
	c.configs[0].InMemory = true
	for range 2 {
		c.start(0)
		require.Equal(t, defaultID, id())
		c.stop(0)
	}
	for _, file := range must(filepath.Glob(filepath.Join(c.configs[0].Node.Dir, "NODE-*"))) {
		require.NoError(t, os.Remove(file))
	}
	c.start(0)
	require.Equal(t, legacyID, id())
	require.True(t, must(c.configs[0].keepLegacyID()), "at the next start")
	joiner := &Server{cluster: defaultID, meta: c.servers[0].meta}
	require.Eventually(t, func() bool { return joiner.clusterID() == legacyID }, time.Minute, time.Millisecond)
}
