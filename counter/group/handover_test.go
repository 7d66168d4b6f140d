package group_test

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/counter/group"
)

func TestShutdownHandsOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		s := newCluster(t, group.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
		time.Sleep(time.Second) // virtual time, in which they connect
		require.NoError(t, s.nodes[3].Add(t.Context(), 7))
		require.NoError(t, s.nodes[3].Shutdown(t.Context()))
		time.Sleep(time.Second)
		s.requireValues(t, 7, 7)
		require.Empty(t, log.String())

		s.nodes[2].Close()
		require.NoError(t, s.nodes[1].Add(t.Context(), 1))
		require.NoError(t, s.nodes[1].Shutdown(t.Context()), "although no connected peer merges")
		require.Contains(t, log.String(), "no peer has confirmed")
	})
}
