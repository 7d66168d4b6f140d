package wal

import "time"

// Histogram is a distribution of durations.
type Histogram struct {
	// AtMost[i] counts the durations of at most 2^i milliseconds.
	AtMost [14]uint64 `json:"at_most"`
	// Count and Sum cover all durations.
	Count uint64        `json:"count"`
	Sum   time.Duration `json:"sum_nanoseconds"`
}

func (h *Histogram) add(d time.Duration) {
	h.Count++
	h.Sum += d
	for i := range h.AtMost {
		if d <= time.Millisecond<<i {
			h.AtMost[i]++
		}
	}
}
