package client

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// TestLocksAreReleasedAtShutdown has a process that defers all it has to give back
// with the context that has ended.
func TestLocksAreReleasedAtShutdown(t *testing.T) {
	for name, release := range map[string]func(context.Context, *Locks, *Held) error{
		"unlock": func(ctx context.Context, _ *Locks, h *Held) error { return h.Unlock(ctx) },
		"close": func(ctx context.Context, l *Locks, h *Held) error {
			unlockAtClose(h)
			return l.Close(ctx)
		},
	} {
		t.Run(name, func(t *testing.T) {
			cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
				for _, l := range []*Locks{outside(t, c, Config{}), at(t, c, 2, Config{})} {
					running, stop := context.WithCancel(t.Context())
					held, err := l.Lock(running, "a")
					require.NoError(t, err)
					stop()
					require.NoError(t, release(running, l, held))
					next, err := at(t, c, 1, Config{}).TryLock(t.Context(), "a")
					require.NoError(t, err)
					require.NoError(t, next.Unlock(t.Context()))
				}
			})
		})
	}
}

// TestLocksOfAllKinds has one client in the process of a node, and one outside of
// the cluster.
func TestLocksOfAllKinds(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		a, b := at(t, c, 2, Config{}), outside(t, c, Config{})
		ctx := limited(t, time.Hour)
		keep := func(h *Held, err error) error {
			if err == nil {
				unlockAtClose(h)
			}
			return err
		}

		type key struct{}
		first, err := a.Lock(context.WithValue(ctx, key{}, "of the caller"), "orders/42")
		require.NoError(t, err)
		token, err := lock.TokenFrom(first.Context())
		require.NoError(t, err)
		require.Equal(t, first.Token(), token)
		require.Equal(t, "of the caller", first.Context().Value(key{}))
		derived, cancel := context.WithCancel(first.Context())
		defer cancel()
		_, err = b.TryLock(ctx, "orders/42")
		require.ErrorIs(t, err, ErrBusy)
		other, err := b.TryLock(ctx, "orders/43")
		require.NoError(t, err)
		require.NoError(t, other.Unlock(ctx))
		second := waits(func() error { return keep(b.Lock(ctx, "orders/42")) })
		require.Empty(t, second)
		require.NoError(t, first.Unlock(ctx))
		require.ErrorIs(t, context.Cause(first.Context()), ErrReleased)
		require.ErrorIs(t, context.Cause(derived), ErrReleased)
		require.ErrorIs(t, first.Unlock(ctx), ErrReleased)
		require.NoError(t, <-second)

		reader, err := a.RLock(ctx, "page")
		require.NoError(t, err)
		beside, err := b.RLock(ctx, "page")
		require.NoError(t, err)
		require.Equal(t, reader.Token(), beside.Token())
		writer := waits(func() error { return keep(b.Lock(ctx, "page")) })
		require.NoError(t, reader.Unlock(ctx))
		require.Empty(t, writer)
		require.NoError(t, beside.Unlock(ctx))
		require.NoError(t, <-writer)

		for permit := range 2 {
			h, err := a.Acquire(ctx, "pool", 2)
			require.NoError(t, err)
			require.Equal(t, permit, unlockAtClose(h).Permit())
		}
		third := waits(func() error { return keep(b.Acquire(ctx, "pool", 2)) })
		require.Empty(t, third)

		job, err := a.Request(ctx, Request{Name: "job"})
		require.NoError(t, err)
		_, err = b.Request(ctx, Request{Name: "job", Try: true})
		require.ErrorIs(t, err, ErrBusy, "without a limit, one can hold it")
		require.NoError(t, job.Unlock(ctx))

		leads, err := a.Lead(ctx, "scheduler", "10.0.0.1:80")
		require.NoError(t, err)
		who, err := b.Who(ctx, "scheduler")
		require.NoError(t, err)
		require.Len(t, who.Holders, 1)
		require.Equal(t, "10.0.0.1:80", who.Holders[0].Note)
		require.Equal(t, leads.Token(), who.Holders[0].Grant.Token)

		unlockAtClose(leads)
		require.NoError(t, a.Close(ctx))
		require.NoError(t, <-third, "a has given its permits back")
		require.ErrorIs(t, context.Cause(leads.Context()), ErrReleased)
		_, err = a.Lock(ctx, "orders/42")
		require.ErrorIs(t, err, ErrClosed)
		require.NoError(t, b.Close(ctx))
	})
}
