package server

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/server/internal/pebblestore"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/monitor"
)

func TestFullVolumeIsReported(t *testing.T) {
	var full atomic.Bool
	volume := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if full.Load() && op.Kind == errorfs.OpCreate && strings.HasSuffix(op.Path, ".sst") {
			return syscall.ENOSPC
		}
		return nil
	}))
	c := newDisks(t, 1)
	config := c.configs[0]
	config.Listener = must(c.net.Host("node1").Listen(":2379"))
	s, err := startWith(t.Context(), config, func(s *Server, ctx context.Context) error {
		db, state, err := pebblestore.Open(pebblestore.Options{Dir: storeDir, FS: volume, Logger: s.config.Node.Logger, Cache: 1 << 20, MemTable: 1 << 20})
		require.NoError(t, err)
		require.NoError(t, s.useStore(db, state))
		s.node, err = replicated.Start(ctx, s.disk, s.config.Node)
		return err
	})
	require.NoError(t, err)
	c.servers[0] = s
	require.NoError(t, s.Ready(t.Context()))
	get := func(path string) string {
		response := httptest.NewRecorder()
		monitor.Handler(s.Node()).ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, http.NoBody))
		return response.Body.String()
	}
	require.Contains(t, get("/metrics"), "\ntenet_log_space_missing 0\n")

	full.Store(true)
	synced := make(chan error, 1)
	go func() { synced <- s.disk.Sync() }()
	require.Eventually(t, func() bool { return s.disk.db.Problem() != nil }, time.Minute, time.Millisecond)
	require.Contains(t, get("/problems"), "the store cannot write to the disk of kv: ")
	require.Contains(t, get("/metrics"), "\ntenet_log_space_missing 1\n")
	require.NoError(t, s.Node().Ready(t.Context()), "it still serves reads")

	full.Store(false)
	require.NoError(t, <-synced)
}
