package host

import (
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/host/wal"
)

// RequestStats describes the requests that all groups of a host have finished
// since it started.
type RequestStats struct {
	// Reads and Writes have the durations of the requests, failed or not.
	Reads  wal.Histogram `json:"reads"`
	Writes wal.Histogram `json:"writes"`
	// Failed counts the requests that ended with an error.
	Failed uint64 `json:"failed"`
}

// Requests returns the statistics of the requests.
func (h *Host) Requests() RequestStats {
	r := &h.requests
	return RequestStats{Reads: r.reads.histogram(), Writes: r.writes.histogram(), Failed: r.failed.Load()}
}

// Observe records a request that has just ended. [Runner.Do] and [Call.Wait] call
// it themselves.
func (h *Host) Observe(begun time.Time, readOnly bool, err error) {
	times := &h.requests.writes
	if readOnly {
		times = &h.requests.reads
	}
	times.add(h.rt.Since(begun))
	if err != nil {
		h.requests.failed.Add(1)
	}
}

type requests struct {
	reads, writes latencies
	failed        atomic.Uint64
}

const buckets = len(wal.Histogram{}.AtMost)

// latencies collects a wal.Histogram without a lock.
type latencies struct {
	counts [buckets + 1]atomic.Uint64 // not cumulative; the last has no upper bound
	sum    atomic.Int64
}

func (l *latencies) add(d time.Duration) {
	i := 0
	for i < buckets && d > time.Millisecond<<i {
		i++
	}
	l.counts[i].Add(1)
	l.sum.Add(int64(d))
}

func (l *latencies) histogram() wal.Histogram {
	h := wal.Histogram{Sum: time.Duration(l.sum.Load())}
	for i := range buckets {
		h.Count += l.counts[i].Load()
		h.AtMost[i] = h.Count
	}
	h.Count += l.counts[buckets].Load()
	return h
}
