package lifecycle

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestOnlyTheFirstCauseCounts(t *testing.T) {
	wrapped := fmt.Errorf("commit: %w", ErrClosed)
	for first, failure := range map[error]error{ErrClosed: nil, wrapped: wrapped} {
		var reported error
		l := New(nil, func(err error) { reported = err })
		require.NoError(t, l.Err())
		l.Stop(first)
		l.Stop(errors.New("later"))
		require.Equal(t, first, l.Err())
		require.Equal(t, failure, l.Failure())
		require.Equal(t, failure, reported)
		require.Error(t, l.Context().Err())
	}
}

func TestRequestsDuringThePauseAreMerged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := New(nil, nil)
		trigger := NewTrigger()
		var runs atomic.Int32
		l.OnRequest(trigger, time.Second, func() { runs.Add(1) })
		for range 5 {
			trigger.Request()
			synctest.Wait()
		}
		require.EqualValues(t, 1, runs.Load())
		require.True(t, l.Sleep(time.Minute)) // virtual
		require.EqualValues(t, 2, runs.Load())
		l.Stop(ErrClosed)
		l.Wait()
	})
}
