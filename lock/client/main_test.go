package client

import (
	"context"
	"runtime/debug"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // simulations make much garbage
	goleak.VerifyTestMain(m)
}

// cluster runs a lock service of three nodes in virtual time.
func cluster(t *testing.T, f func(*testing.T, *replicatedtest.Cluster)) {
	t.Helper()
	replicatedtest.Run(t, replicatedtest.Config{App: func() rsm.StateMachine { return newService() }}, f)
}

// newService allows the TTL of an hour, with which some tests rule out an expiry. The
// clients of a restored one have the default TTL.
func newService() *Service {
	s := NewService()
	s.LongestTTL, s.delay = time.Hour, defaultTTL
	return s
}

// at returns a client in the process of a node.
func at(t *testing.T, c *replicatedtest.Cluster, id machine.NodeID, config Config) *Locks {
	t.Helper()
	l, err := New(c.App(id).(*Service).At(c.Node(id)), config)
	require.NoError(t, err)
	return l
}

// outside returns a client outside of the cluster.
func outside(t *testing.T, c *replicatedtest.Cluster, config Config) *Locks {
	t.Helper()
	l, err := New(c.Dial(), config)
	require.NoError(t, err)
	return l
}

func limited(t *testing.T, d time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

// must takes a lock within a minute.
func must(t *testing.T, l *Locks, name string) *Held {
	t.Helper()
	h, err := l.Lock(limited(t, time.Minute), name)
	require.NoError(t, err)
	require.NoError(t, h.Context().Err())
	return h
}

// unlockAtClose makes the holder of a lock one that unlocks as soon as it is asked to.
func unlockAtClose(h *Held) *Held {
	context.AfterFunc(h.Context(), func() { _ = h.Unlock(context.Background()) }) // Close repeats a release that fails
	return h
}

// waits calls f and returns a channel with its error, once it waits.
func waits(f func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- f() }()
	time.Sleep(300 * time.Millisecond) // virtual
	return result
}
