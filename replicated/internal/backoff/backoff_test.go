package backoff

import (
	"testing"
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
