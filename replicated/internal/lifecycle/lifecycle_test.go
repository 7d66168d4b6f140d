package lifecycle

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

func TestAClosingNodeTakesOnlyTheEditsOfItsLeaving(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := New(nil, Config{})
		require.NoError(t, l.BeginCall())
		require.True(t, l.BeginClose())
		require.False(t, l.BeginClose())
		require.Error(t, l.Open().Err())
		require.NoError(t, l.Err(), "it still runs")

		require.ErrorIs(t, l.BeginCall(), ErrClosed)
		require.False(t, l.BeginEdit())
		l.WhileLeaving(func() {
			require.False(t, l.BeginTask())
			require.True(t, l.BeginEdit())
			l.EndTask()
		})
		require.False(t, l.BeginEdit())
		<-l.TasksEnded()

		ended := l.CallsEnded()
		synctest.Wait()
		select {
		case <-ended:
			t.Error("a call is in progress")
		default:
		}
		l.EndCall()
		<-ended
	})
}
