package wal

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestHistogramIsCumulative(t *testing.T) {
	var h Histogram
	for _, d := range []time.Duration{time.Millisecond, 3 * time.Millisecond, time.Minute} {
		h.add(d)
	}
	require.Equal(t, Histogram{[14]uint64{1, 1, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2}, 3, time.Minute + 4*time.Millisecond}, h)
}
