package client

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/lock"
)

func TestRenewalIsFasterOnlyWithWaitersOrPendingReleases(t *testing.T) {
	lease := lock.Lease{Span: time.Minute}
	require.Equal(t, 20*time.Second, (&session{lease: lease}).pause())
	require.Equal(t, lock.Tick, (&session{lease: lease, waiting: 1}).pause())
	require.Equal(t, lock.Tick, (&session{lease: lease, owed: []uint64{1}}).pause())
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
	s.owe(1)
	require.Equal(t, 1, renewal.resets)
	s.cancel(ErrReleased)
	s.owe(2)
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
