package monitor

import (
	"strconv"
	"time"

	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/replicated"
)

// histogram returns the three counters of a histogram, as Prometheus defines them.
func histogram(name, help string, read func(*replicated.Status) wal.Histogram) []Figure {
	parts := []Figure{
		{Name: name + ".bucket", Help: help, Label: "le", read: func(s *replicated.Status, value func(string, float64)) {
			h := read(s)
			for i, n := range h.AtMost {
				value(strconv.FormatFloat((time.Millisecond<<i).Seconds(), 'f', 3, 64), float64(n))
			}
			value("+Inf", float64(h.Count))
		}},
		one(name+".sum", "s", help, func(s *replicated.Status) float64 { return read(s).Sum.Seconds() }),
		count(name+".count", "", help, func(s *replicated.Status) uint64 { return read(s).Count }),
	}
	for i := range parts {
		parts[i].Counter, parts[i].histogram = true, name
	}
	return parts
}
