package server

import (
	"crypto/tls"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// sharedText collects the log of several servers.
type sharedText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (s *sharedText) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(b)
}

func (s *sharedText) count(part string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Count(s.text.String(), part)
}

func TestAFaultInAdjustTLSFailsOnlyItsConnection(t *testing.T) {
	for name, test := range map[string]struct {
		fault  func(release <-chan struct{})
		logged string
		stacks int
	}{
		"panic": {func(<-chan struct{}) { panic("a bug") }, "panicked: a bug", 1},
		"block": {func(release <-chan struct{}) { <-release }, "check that Config.AdjustTLS", 0},
	} {
		t.Run(name, func(t *testing.T) {
			var log sharedText
			var release atomic.Pointer[chan struct{}] // nil while there is no fault
			s := secure(t, `ann write ""`)
			s.Node.Logger = slog.New(slog.NewTextHandler(&log, nil))
			s.AdjustTLS = func(*tls.Config) {
				if c := release.Load(); c != nil {
					test.fault(*c)
				}
			}
			simulate(t, s.Config, func(t *testing.T, c *three) {
				get := func() error {
					return failure(c.dialTLS(s.showing(issue(t, "ann", s.users)), c.leader).Get(within(t, 10*time.Second), "a"))
				}
				blocked := make(chan struct{})
				defer close(blocked)
				release.Store(&blocked)
				require.Error(t, get())
				require.NotZero(t, log.count(test.logged))
				require.Equal(t, test.stacks, log.count("stack="))
				release.Store(nil)
				require.NoError(t, get())
				require.NoError(t, c.leader.Close(t.Context()))
			})
		})
	}
}
