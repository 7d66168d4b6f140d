package leadership

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// The function of term 1 still cleans up when the node leads again, and is asked to resign.
func TestAFunctionOfAnEndedTermIsNotCalledAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := NewWork(nil, errors.New("suspended"))
		ctx, endTerm := context.WithCancel(t.Context())
		calls := 0
		cleansUp := func(ctx context.Context) error {
			calls++
			<-ctx.Done()
			time.Sleep(time.Second) // virtual
			return nil
		}
		ended := make(chan error)
		go func() { ended <- w.Run(ctx, 1, cleansUp, nil) }()
		synctest.Wait()

		endTerm()
		<-w.Suspend(2, time.Second)
		require.NoError(t, <-ended)
		require.Equal(t, 1, calls)
	})
}
