package backoff

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRetriesBackOff(t *testing.T) {
	var b Delay
	var delays []time.Duration
	for range 9 {
		delays = append(delays, b.next(0)/time.Millisecond)
	}
	require.Equal(t, []time.Duration{0, 5, 10, 20, 40, 80, 160, 250, 250}, delays)
	b.failures = 1000
	require.InEpsilon(t, maxDelay, b.next(0.999), 0.01)
}

func TestCallersWithShortTimeoutsShareADelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := Relay{delay: Delay{failures: 1000}}
		timeouts := 0
		for ; timeouts < 10; timeouts++ {
			ctx, cancel := context.WithTimeout(t.Context(), maxDelay/5)
			err := r.Wait(ctx, nil, nil)
			cancel()
			if err == nil {
				break
			}
		}
		require.InDelta(t, 3, timeouts, 1, "the delay is from half of maxDelay to all of it")
	})
}
