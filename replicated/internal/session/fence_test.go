package session

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// lossyLog loses the response to each command. It records the fences.
type lossyLog struct {
	mu       sync.Mutex
	sessions uint64
	// reclaims makes it respond to each second attempt as if the results had been reclaimed.
	reclaims bool
	attempts int
	fenced   []uint64 // sessions
}

func (l *lossyLog) propose(ctx context.Context, entry string, _ proposal.Priority) (rsm.Outcome, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	c, _ := proposal.Command(entry)
	switch {
	case proposal.IsRegistration(entry):
		l.sessions++
		return rsm.Outcome{Kind: rsm.Registered, Session: l.sessions}, nil
	case proposal.IsFence(entry):
		l.fenced = append(l.fenced, c.Session)
		return rsm.Outcome{Kind: rsm.Crowded}, nil
	}
	l.attempts++
	if l.reclaims && l.attempts%2 == 0 {
		return rsm.Outcome{Kind: rsm.Freed}, nil
	}
	return rsm.Outcome{Kind: rsm.Unknown}, ctx.Err()
}

// A session that its client has left may still exist in the log, so it needs a fence too.
func TestOldSessionsAreFencedAndBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &lossyLog{reclaims: true}
		s := scripted(rsm.DefaultLimits, log.propose)
		const sessions = maxUnsettled + 10
		for range sessions {
			_, err := s.Do(t.Context(), time.Time{}, "command")
			require.ErrorIs(t, err, rsm.ErrUnknown)
			synctest.Wait()
		}
		require.Len(t, s.config.Doubts.sessions, maxUnsettled)
		require.Len(t, log.fenced, sessions-maxUnsettled)

		require.NoError(t, s.config.Doubts.Settle(t.Context()))
		require.Len(t, log.fenced, sessions)
		require.False(t, s.config.Doubts.Pending())
	})
}

func TestCommandsInDoubtTakeNoRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log, limits := new(lossyLog), rsm.DefaultLimits
		limits.Outstanding = 2
		s := scripted(limits, log.propose)
		for range 100 {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			_, err := s.Do(ctx, time.Time{}, "command")
			cancel()
			require.NotNil(t, DoubtOf(err))
		}
		require.Empty(t, s.client.Waiting())
		require.Empty(t, s.client.kept)
		require.Empty(t, log.fenced, "nothing is proposed until a read needs it")

		require.NoError(t, s.config.Doubts.Settle(t.Context()))
		require.Len(t, log.fenced, 1)
	})
}
