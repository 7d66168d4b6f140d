package client

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// failing is a log whose next commands fail.
type failing struct {
	Log
	errs chan error
}

func (f failing) Do(ctx context.Context, command string) (string, error) {
	select {
	case err := <-f.errs:
		return "", err
	default:
		return f.Log.Do(ctx, command)
	}
}

// overloadedLog rejects all commands that have a deadline.
type overloadedLog struct{ Log }

func (o overloadedLog) Do(ctx context.Context, command string) (string, error) {
	if _, ok := ctx.Deadline(); ok {
		return "", replicated.ErrNotApplied
	}
	return o.Log.Do(ctx, command)
}

func TestOverloadDoesNotRejectReleases(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		l, err := New(overloadedLog{c.Dial()}, Config{})
		require.NoError(t, err)
		h, err := l.Lock(t.Context(), "a")
		require.NoError(t, err)
		require.NoError(t, h.Unlock(limited(t, time.Second)))
		require.NoError(t, l.Close(limited(t, time.Second)))
	})
}

func TestOutcomeIsThatOfTheWholeCall(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		log := failing{c.Dial(), make(chan error, 2)}
		l, err := New(log, Config{})
		require.NoError(t, err)
		log.errs <- replicated.ErrUnknown
		_, err = l.Lock(t.Context(), "a")
		require.ErrorIs(t, err, replicated.ErrNotApplied, "only a session may have been opened")
		require.NotErrorIs(t, err, replicated.ErrUnknown)

		ended, cancel := context.WithCancel(t.Context())
		cancel()
		for i, release := range []func(*Held) error{
			func(h *Held) error { return h.Unlock(ended) },
			func(*Held) error { return l.Close(ended) },
		} {
			held := must(t, l, "a")
			if i == 1 {
				require.NoError(t, held.Unlock(t.Context())) // only the session is left for Close
			}
			log.errs <- replicated.ErrUnknown
			log.errs <- replicated.ErrNotApplied
			err = release(held)
			require.ErrorIs(t, err, replicated.ErrUnknown, "the first attempt may have taken effect")
			require.NotErrorIs(t, err, replicated.ErrNotApplied)
		}
	})
}

func TestAnInvalidRequestIsNotApplied(t *testing.T) {
	l, err := New(nil, Config{})
	require.NoError(t, err)
	for _, r := range []Request{{}, {Name: strings.Repeat("n", lock.MaxName+1)}, {Name: "a", Note: strings.Repeat("n", lock.MaxNote+1)}} {
		_, err = l.Request(t.Context(), r)
		require.ErrorIs(t, err, replicated.ErrNotApplied)
	}
	_, err = l.Acquire(t.Context(), "a", 0)
	require.ErrorIs(t, err, replicated.ErrNotApplied)
}
