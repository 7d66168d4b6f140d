package group_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/internal/selftest/faulty"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
)

// The updates come from another node.
func TestFaultsInChanged(t *testing.T) {
	for name, c := range map[string]struct {
		inject func(*faulty.Fault, string)
		check  func(*testing.T, *cluster, *logtest.Log)
	}{
		"panic": {(*faulty.Fault).Panic, func(t *testing.T, s *cluster, log *logtest.Log) {
			s.requireValues(t, 2, 2, 2)
			require.Len(t, log.Lines("the application's Config.Changed panicked", "faulty.go"), 1)
		}},
		"block": {(*faulty.Fault).Block, func(t *testing.T, s *cluster, _ *logtest.Log) {
			const want = "the application's Config.Changed has not returned"
			health := s.nodes[1].Health(t.Context())
			require.False(t, health.Ready)
			require.Contains(t, health.Problems[0], want)
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			require.ErrorContains(t, s.nodes[1].Shutdown(ctx), want)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var fault faulty.Fault
				var log logtest.Log
				defer fault.Repair()
				c.inject(&fault, "Changed")
				s := newCluster(t, group.Config{})
				require.NoError(t, s.hosts[1].Close())
				s.start(t, 1, group.Config{Changed: func(int64) { fault.In("Changed") }, Logger: log.Logger(slog.LevelWarn)})
				for range 2 {
					require.NoError(t, s.nodes[2].Add(t.Context(), 1))
					time.Sleep(5 * time.Second)
				}
				c.check(t, s, &log)
			})
		})
	}
}
