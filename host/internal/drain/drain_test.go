package drain

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestWhatEndsTheWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := New(nil)
		c.Enter()
		c.Begin()
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		require.ErrorIs(t, c.Wait(ctx, nil), context.Canceled)
		require.NoError(t, c.Wait(t.Context(), ctx.Done()), "the group has stopped")

		result := make(chan error, 1)
		go func() { result <- c.Wait(t.Context(), nil) }()
		synctest.Wait()
		require.Empty(t, result)
		c.Leave()
		require.NoError(t, <-result)
	})
}
