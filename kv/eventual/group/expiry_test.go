package group_test

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/logtest"
	"github.com/tenet-go/tenet/kv/eventual/group"
)

// copyTime is about how long largeBytes take on a slowLink.
const copyTime = 16 * time.Second

// abandonReads makes reads of the key "large" that time out.
func (s *cluster) abandonReads() {
	s.Helper()
	for range 10 {
		ctx, cancel := context.WithTimeout(s.Context(), time.Second)
		_, err := s.nodes[1].Read(ctx, "large")
		cancel()
		require.ErrorIs(s, err, context.DeadlineExceeded)
	}
}

func TestAbandonedReadsLeaveNoResponsesInTheQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 2, group.Config{})
		time.Sleep(time.Second)
		s.put(1, "large", strings.Repeat("v", largeBytes))
		s.network.Slow(name(2), name(1), slowLink)

		s.abandonReads()
		time.Sleep(copyTime)
		require.Less(t, s.hosts[2].Peer(1).Queued, 1000)
	})
}

func TestAbandonedReadsLeaveNoRepairsInTheQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 2, group.Config{WriteQuorum: 1, Interval: time.Hour})
		time.Sleep(time.Second)
		s.network.Slow(name(1), name(2), slowLink)
		s.put(1, "large", strings.Repeat("v", largeBytes))

		s.abandonReads()
		time.Sleep(copyTime)
		require.Less(t, s.hosts[1].Peer(2).Queued, 1000)
		require.Equal(t, 1, s.status(2).Entries, "the copy of the write has not expired")
	})
}

func TestReadsThatStillWaitGetTheirResponses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 2, group.Config{Timeout: time.Minute})
		time.Sleep(time.Second)
		s.put(1, "large", strings.Repeat("v", largeBytes))
		s.put(1, "medium", strings.Repeat("v", 10_000)) // several share a packet
		s.network.Slow(name(2), name(1), slowLink)

		var reads sync.WaitGroup
		defer reads.Wait()
		s.abandonReads()
		for i := range 8 {
			timeout := time.Millisecond
			if i%4 == 0 {
				timeout = time.Hour
			}
			reads.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				if _, err := s.nodes[1].Read(ctx, "medium"); timeout == time.Hour {
					assert.NoError(t, err)
				}
			})
		}
		require.Len(t, s.read(1, "large").Values, 1)
	})
}

func TestShutdownWarnsIfAPeerMayLackWrites(t *testing.T) {
	for fault, test := range map[string]struct {
		replicas int
		cause    func(*cluster)
		warns    bool
	}{
		"none":                      {2, func(*cluster) {}, false},
		"a slow link":               {2, func(s *cluster) { s.network.Slow(name(1), name(2), slowLink) }, true},
		"a dead peer":               {2, func(s *cluster) { s.crash(2) }, true},
		"a dead peer of other keys": {1, func(s *cluster) { s.crash(2) }, false},
	} {
		t.Run(fault, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log logtest.Log
				s := newCluster(t, 2, group.Config{Replicas: test.replicas, ReadQuorum: 1, WriteQuorum: 1, Logger: log.Logger(slog.LevelWarn)})
				time.Sleep(healing)
				test.cause(s)
				time.Sleep(healing)
				if test.replicas > 1 {
					s.put(1, "k", strings.Repeat("v", largeBytes))
				}

				require.NoError(t, s.nodes[1].Shutdown(t.Context()))
				warnings := log.Lines("restart the node to pass them on")
				require.Equal(t, test.warns, len(warnings) > 0, warnings)
			})
		})
	}
}
