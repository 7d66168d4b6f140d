package session

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

// The reference reaches a leader of an older release, or one without the data.
func TestAnUnresolvedReferenceIsReplacedByItsData(t *testing.T) {
	sessions, err := rsm.NewSessions(rsm.DefaultLimits)
	require.NoError(t, err)
	var sent []string
	s := scripted(rsm.DefaultLimits, func(_ context.Context, entry string, _ proposal.Priority) (rsm.Outcome, error) {
		switch e, _ := proposal.Decode(entry); e := e.(type) {
		case proposal.Reference:
			sent = append(sent, e.Data)
			return sessions.Apply(1, entry, nil), nil
		case rsm.Command:
			if sent = append(sent, e.Data); len(sent) == 1 {
				return rsm.Outcome{Kind: rsm.Expired, Result: "token"}, nil
			}
			return rsm.Outcome{Kind: rsm.Applied}, nil
		}
		return rsm.Outcome{Kind: rsm.Registered, Session: uint64(len(sent) + 1)}, nil
	})
	_, err = s.Do(t.Context(), time.Time{}, "data")
	require.NoError(t, err)
	require.Equal(t, []string{"data", "token", "data"}, sent)
}

func TestALargeCommandInDoubtIsNotSentAgainInAnExpiredSession(t *testing.T) {
	copies := 0
	s := scripted(rsm.DefaultLimits, func(_ context.Context, entry string, _ proposal.Priority) (rsm.Outcome, error) {
		if proposal.IsRegistration(entry) {
			return rsm.Outcome{Kind: rsm.Registered, Session: 1}, nil
		}
		if len(entry) >= proposal.Large {
			if copies++; copies == 1 {
				return rsm.Outcome{Kind: rsm.Unknown}, nil
			}
		}
		return rsm.Outcome{Kind: rsm.Expired}, nil
	})
	_, err := s.Do(t.Context(), time.Time{}, strings.Repeat("x", proposal.Large))
	require.ErrorIs(t, err, rsm.ErrUnknown)
	require.Equal(t, 1, copies)
}
