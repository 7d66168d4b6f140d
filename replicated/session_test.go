package replicated

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/rsm"
)

// The answer to the first attempt is lost, and the session has expired before
// the second: the command may have been applied, so it must not get a new
// number.
func TestScenarioR31_CommandOfUnknownFateIsNotRepeated(t *testing.T) {
	answers := []rsm.Outcome{{Kind: rsm.Registered, Session: 1}, {Kind: rsm.Unknown}, {Kind: rsm.Expired}}
	s := newSession(nil, DefaultLimits, func(context.Context, []byte, time.Time) (rsm.Outcome, error) {
		require.NotEmpty(t, answers, "something else was proposed")
		next := answers[0]
		answers = answers[1:]
		return next, nil
	})
	_, err := s.do(t.Context(), "command")
	require.ErrorIs(t, err, ErrUnknown)
	require.Empty(t, answers)
}
