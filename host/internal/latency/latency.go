// Package latency collects the durations of requests in a histogram, without a lock.
package latency

import (
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/wal"
)

const buckets = len(wal.Histogram{}.AtMost)

// Recorder is safe for concurrent use. The zero value is empty.
type Recorder struct {
	counts [buckets + 1]atomic.Uint64 // not cumulative; the last has no upper bound
	sum    atomic.Int64
}

// Record adds a duration.
func (r *Recorder) Record(d time.Duration) {
	i := 0
	for i < buckets && d > time.Millisecond<<i {
		i++
	}
	r.counts[i].Add(1)
	r.sum.Add(int64(d))
}

// Histogram returns the durations so far.
func (r *Recorder) Histogram() wal.Histogram {
	h := wal.Histogram{Sum: time.Duration(r.sum.Load())}
	for i := range buckets {
		h.Count += r.counts[i].Load()
		h.AtMost[i] = h.Count
	}
	h.Count += r.counts[buckets].Load()
	return h
}
