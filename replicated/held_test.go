package replicated

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/rsm"
)

// The reference reaches a leader of an older release, or one without the data.
func TestAnUnresolvedReferenceIsReplacedByItsData(t *testing.T) {
	sessions, err := rsm.NewSessions(DefaultLimits)
	require.NoError(t, err)
	var sent []string
	s := newSession(nil, DefaultLimits, func(_ context.Context, entry []byte, _ time.Time) (rsm.Outcome, error) {
		switch e, _ := decodeEntry(string(entry)); e := e.(type) {
		case reference:
			sent = append(sent, e.Data)
			return sessions.Apply(1, string(entry), nil), nil
		case rsm.Command:
			if sent = append(sent, e.Data); len(sent) == 1 {
				return rsm.Outcome{Kind: rsm.Expired, Result: "token"}, nil
			}
			return rsm.Outcome{Kind: rsm.Applied}, nil
		}
		return rsm.Outcome{Kind: rsm.Registered, Session: uint64(len(sent) + 1)}, nil
	})
	_, err = s.do(t.Context(), "data")
	require.NoError(t, err)
	require.Equal(t, []string{"data", "token", "data"}, sent)
}

func TestHeldCommandsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const size = 1 << 20
		var h heldCommands
		entry := string(encode(rsm.Command{Session: 1, Seq: 1, Data: strings.Repeat("x", size)}))
		for range maxHeldBytes / size {
			require.NotEmpty(t, h.hold(nil, entry))
		}
		require.Empty(t, h.hold(nil, entry))
		time.Sleep(maxHeldTime)
		synctest.Wait()
		require.Empty(t, h.data)
		require.NotEmpty(t, h.hold(nil, entry))
	})
}

func TestALargeCommandInDoubtIsNotSentAgainInAnExpiredSession(t *testing.T) {
	copies := 0
	s := newSession(nil, DefaultLimits, func(_ context.Context, entry []byte, _ time.Time) (rsm.Outcome, error) {
		if strings.HasPrefix(string(entry), registerTag) {
			return rsm.Outcome{Kind: rsm.Registered, Session: 1}, nil
		}
		if len(entry) >= largeCommand {
			if copies++; copies == 1 {
				return rsm.Outcome{Kind: rsm.Unknown}, nil
			}
		}
		return rsm.Outcome{Kind: rsm.Expired}, nil
	})
	_, err := s.do(t.Context(), strings.Repeat("x", largeCommand))
	require.ErrorIs(t, err, ErrUnknown)
	require.Equal(t, 1, copies)
}
