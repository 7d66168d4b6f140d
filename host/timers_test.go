package host

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

// A timer that is set again before it fires starts from the beginning.
func TestTimersAreSetAnew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		timer := register.Resend{Version: 1}
		timers := newTimers(nil, nil) // 1 to 2 seconds
		for range 10 {
			timers.change([]machine.TimerChange{{Timer: timer}})
			time.Sleep(900 * time.Millisecond)
			_, due := timers.due(time.Now())
			require.False(t, due)
		}
		time.Sleep(2 * time.Second)
		fired, due := timers.due(time.Now())
		require.True(t, due)
		require.Equal(t, timer, fired)
	})
}
