package timers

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
		timers := New(nil, nil, nil) // 1 to 2 seconds
		for range 10 {
			timers.Change([]machine.TimerChange{{Timer: timer}})
			time.Sleep(900 * time.Millisecond)
			_, due := timers.TakeDue(time.Now())
			require.False(t, due)
		}
		time.Sleep(2 * time.Second)
		fired, due := timers.TakeDue(time.Now())
		require.True(t, due)
		require.Equal(t, timer, fired)
	})
}

func TestTimersAreDueInOrder(t *testing.T) {
	s := New(nil, nil, nil)
	defer s.Close()
	now := time.Now()
	for _, version := range []uint64{3, 1, 2} {
		s.SetAt(register.Resend{Version: version}, now.Add(time.Duration(version)*time.Hour), now)
	}
	require.True(t, s.Cancel(register.Resend{Version: 2}))
	require.False(t, s.Cancel(register.Resend{Version: 2}))
	s.Postpone(time.Hour)
	_, due := s.TakeDue(now.Add(time.Hour))
	require.False(t, due)
	for _, version := range []uint64{1, 3} {
		timer, _ := s.TakeDue(now.Add(4 * time.Hour))
		require.Equal(t, register.Resend{Version: version}, timer)
	}
}
