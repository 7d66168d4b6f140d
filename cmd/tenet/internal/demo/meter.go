package demo

import (
	"slices"
	"sync"
	"time"
)

const (
	sampleInterval = 250 * time.Millisecond
	// maxSamples cover the minute that the charts show.
	maxSamples = int(time.Minute / sampleInterval)
)

// meter measures the throughput and the latency of the clients.
type meter struct {
	mu      sync.Mutex
	samples []sample
	// These describe the operations that have ended since the last sample.
	since     time.Duration
	latencies []time.Duration
	failures  int
}

// sample describes the operations that have ended in one interval.
type sample struct {
	// At is the end of the interval, in seconds.
	At float64 `json:"at"`
	// Succeeded and Failed are operations per second.
	Succeeded float64 `json:"succeeded"`
	Failed    float64 `json:"failed"`
	// Median and Slowest are the latencies of successful operations in
	// milliseconds, or 0 if there were none.
	Median  float64 `json:"median"`
	Slowest float64 `json:"slowest"`
}

func (m *meter) record(latency time.Duration, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if err != nil {
		m.failures++
		return
	}
	m.latencies = append(m.latencies, latency)
}

// sample ends the current interval.
func (m *meter) sample(now time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	seconds := (now - m.since).Seconds()
	count := len(m.latencies)
	s := sample{At: now.Seconds(), Succeeded: float64(count) / seconds, Failed: float64(m.failures) / seconds}
	if count > 0 {
		slices.Sort(m.latencies)
		s.Median = m.latencies[count/2].Seconds() * 1000
		s.Slowest = m.latencies[count-1].Seconds() * 1000
	}
	m.samples = appendLimited(m.samples, s, maxSamples)
	m.since = now
	m.latencies = m.latencies[:0]
	m.failures = 0
}

func (m *meter) recent() []sample {
	m.mu.Lock()
	defer m.mu.Unlock()
	return append([]sample{}, m.samples...)
}

// appendLimited appends an item, and drops the oldest one beyond the limit.
func appendLimited[T any](list []T, item T, limit int) []T {
	if len(list) == limit {
		list = slices.Delete(list, 0, 1)
	}
	return append(list, item)
}
