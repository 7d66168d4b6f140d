package latency

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestBucketsAreCumulativeAndIncludeTheirBound(t *testing.T) {
	var r Recorder
	for _, d := range []time.Duration{time.Millisecond, time.Millisecond + 1, 1000 * time.Hour} {
		r.Record(d)
	}
	h := r.Histogram()
	require.EqualValues(t, 1, h.AtMost[0])
	require.EqualValues(t, 2, h.AtMost[1])
	require.EqualValues(t, 2, h.AtMost[buckets-1])
	require.EqualValues(t, 3, h.Count)
}
