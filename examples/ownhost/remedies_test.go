//go:build extended && unix

package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
)

// This test belongs to the table in internal/selftest/remedies. It takes the steps of
// "Replace a member" in the README.
func TestTheRemedyForALostOrCorruptFile(t *testing.T) {
	for advice, damage := range map[string]func(file string) error{
		"replace a node that has lost its file":  os.Remove,
		"replace this node by one with a new ID": func(file string) error { return os.Truncate(file, 70) },
	} {
		t.Run(advice, func(t *testing.T) {
			s := newSite(t)
			s.stop[1]()
			require.NoError(t, damage(s.options(1).file))
			require.ErrorContains(t, run(t.Context(), s.options(1)), advice)

			s.create(4)
			s.expect(2, http.MethodPut, "/members", "[2,3,4]", response{status: http.StatusNoContent})
			s.checkArrival(2, 3, 4)
		})
	}
	t.Run("a file that cannot be read", func(t *testing.T) {
		s := newSite(t)
		s.stop[1]()
		wrong := s.options(1)
		wrong.file = s.dir // root could read a file without permissions
		err := run(t.Context(), wrong)
		require.Error(t, err)
		require.NotContains(t, err.Error(), "replace ")

		s.start(1)
		s.checkArrival(1, 2, 3)
	})
}

// A site is a cluster in the test's process.
type site struct {
	t         *testing.T
	dir       string
	addresses []string
	stop      map[int]func()
}

// newSite returns three nodes that have acknowledged a write.
func newSite(t *testing.T) *site {
	addresses, err := loopback.Addresses(4)
	require.NoError(t, err)
	s := &site{t: t, dir: t.TempDir(), addresses: addresses, stop: map[int]func(){}}
	t.Cleanup(httpClient.CloseIdleConnections)
	for id := 1; id <= 3; id++ {
		s.create(id)
	}
	s.expect(1, http.MethodPut, "/keys/before", "kept", response{status: http.StatusNoContent})
	return s
}

func (s *site) options(id int) options {
	return options{id: id, peers: strings.Join(s.addresses, ","), file: filepath.Join(s.dir, fmt.Sprint(id)), listen: s.addresses[id-1]}
}

func (s *site) create(id int) {
	o := s.options(id)
	o.create = true
	require.NoError(s.t, run(s.t.Context(), o))
	s.start(id)
}

func (s *site) start(id int) {
	ctx, cancel := context.WithCancel(s.t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		assert.ErrorIs(s.t, run(ctx, s.options(id)), context.Canceled)
	}()
	s.stop[id] = func() {
		cancel()
		<-done
	}
	s.t.Cleanup(s.stop[id])
}

// expect repeats an idempotent request until it has a response.
func (s *site) expect(id int, method, path, body string, want response) {
	s.t.Helper()
	require.EventuallyWithT(s.t, func(c *assert.CollectT) {
		got, err := request(s.t.Context(), method, s.addresses[id-1], path, body)
		require.NoError(c, err)
		require.Equal(c, want, got)
	}, time.Minute, 50*time.Millisecond)
}

// checkArrival restarts each member. The others must accept a write meanwhile, so every
// two of the members are a quorum that has the earlier writes.
func (s *site) checkArrival(members ...int) {
	for i, id := range members {
		other := members[(i+1)%len(members)]
		s.stop[id]()
		s.expect(other, http.MethodPut, fmt.Sprint("/keys/without", id), "kept", response{status: http.StatusNoContent})
		s.start(id)
	}
	for _, id := range members {
		s.expect(id, http.MethodGet, "/keys/before", "", response{http.StatusOK, "kept"})
		for _, absent := range members {
			s.expect(id, http.MethodGet, fmt.Sprint("/keys/without", absent), "", response{http.StatusOK, "kept"})
		}
	}
}
