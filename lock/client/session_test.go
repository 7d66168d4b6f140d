package client

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
)

// stoppedClock always reads 0.
type stoppedClock struct{ clock }

func (stoppedClock) now() time.Duration { return 0 }

func TestRenewalIsFasterOnlyWithShortPollsOrPendingReleases(t *testing.T) {
	lease, clock := lock.Lease{Span: time.Minute, Until: time.Minute}, stoppedClock{}
	require.Equal(t, 15*time.Second, (&session{clock: clock, lease: lease, waiting: 1}).pause())
	require.Equal(t, lock.Tick, (&session{clock: clock, lease: lease, polling: 1}).pause())
	require.Equal(t, lock.Tick, (&session{clock: clock, lease: lease, owed: []debt{{number: 1}}}).pause())
	lease.Until -= 10 * time.Second
	require.Equal(t, 5*time.Second, (&session{clock: clock, lease: lease}).pause(), "it counts from the send time")
}

// countingTimer counts its resets and never fires.
type countingTimer struct {
	timer
	resets int
}

func (c *countingTimer) Reset(time.Duration) bool { c.resets++; return false }

func TestAnEndedSessionStartsNoTimer(t *testing.T) {
	renewal := &countingTimer{}
	s := &session{renewal: renewal}
	s.ctx, s.cancel = context.WithCancelCause(t.Context())
	s.owe(debt{number: 1})
	require.Equal(t, 1, renewal.resets)
	s.cancel(ErrReleased)
	s.owe(debt{number: 2})
	require.Equal(t, 1, renewal.resets)
}

// failingLog counts commands and fails all of them.
type failingLog struct {
	Log
	commands int
}

func (f *failingLog) Do(context.Context, string) (string, error) {
	f.commands++
	return "", io.ErrClosedPipe
}

func TestAReleaseIsNotResentWhileItsContextIsLive(t *testing.T) {
	log := &failingLog{}
	s := &session{log: log, clock: monotonic{began: time.Now()}}
	_, err := s.giveBack(t.Context(), lock.Release{Session: 1, Request: 1})
	require.ErrorIs(t, err, io.ErrClosedPipe)
	require.Equal(t, 1, log.commands)
}
