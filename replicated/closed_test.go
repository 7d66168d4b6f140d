//go:build extended

package replicated

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
)

// one starts an application of a server with those peers.
func one(t *testing.T, peers Peers) (*Server, *Node) {
	t.Helper()
	s, err := Open(Config{
		ID: 1, Peers: peers, Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("host1"), SegmentBytes: 1 << 16,
	})
	require.NoError(t, err)
	n, err := s.Start(t.Context(), 1, silent{})
	require.NoError(t, err)
	return s, n
}

// An application can be closed while its server goes on. Then it says so, and
// does not read an old state.
func TestCallsAfterCloseOfOneApplication(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, n := one(t, Peers{1: "host1:1"})
		_, err := n.Do(t.Context(), "x")
		require.NoError(t, err)
		require.NoError(t, n.Close(t.Context()))
		require.ErrorIs(t, n.Err(), ErrClosed)
		require.ErrorIs(t, n.Read(t.Context(), func() { t.Error("it reads an old state") }), ErrClosed)
		_, err = n.Do(t.Context(), "x")
		require.ErrorIs(t, err, ErrNotApplied)
		require.NoError(t, s.Close())
	})
}

func TestCallsThatWaitWhenOneApplicationIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, n := one(t, Peers{1: "host1:1", 2: "host2:1", 3: "host3:1"}) // no majority
		ended := make(chan error, 2)
		go func() { _, err := n.Do(context.Background(), "x"); ended <- err }()
		go func() { ended <- n.Read(context.Background(), func() {}) }()
		time.Sleep(time.Second) // virtual
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.ErrorIs(t, n.Close(ctx), context.DeadlineExceeded)
		require.ErrorIs(t, <-ended, ErrClosed)
		require.ErrorIs(t, <-ended, ErrClosed)
		require.NoError(t, s.Close())
	})
}

func TestCommandsThatAreTooLargeAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, n := one(t, Peers{1: "host1:1"})
		_, err := n.Do(t.Context(), strings.Repeat(" ", MaxCommand+1))
		require.ErrorIs(t, err, ErrNotApplied)
		require.ErrorContains(t, err, "expected at most 33554432")
		_, err = n.Do(t.Context(), strings.Repeat(" ", MaxCommand))
		require.NoError(t, err)
		require.NoError(t, n.Close(t.Context()))
		require.NoError(t, s.Close())
	})
}
