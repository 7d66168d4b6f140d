package client

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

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
		for _, release := range []func(*Held) error{
			func(h *Held) error { return h.Unlock(ended) },
			func(*Held) error { return l.Close(ended) },
		} {
			held := must(t, l, "a")
			log.errs <- replicated.ErrUnknown
			log.errs <- replicated.ErrNotApplied
			err = release(held)
			require.ErrorIs(t, err, replicated.ErrUnknown, "the first attempt may have taken effect")
			require.NotErrorIs(t, err, replicated.ErrNotApplied)
		}
	})
}
