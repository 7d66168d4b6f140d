package tradeoff

import (
	"cmp"
	"encoding/csv"
	"io"
	"slices"
	"strconv"
	"time"
)

// Trace has the heartbeats of one node, as one observer received them.
type Trace struct {
	// Node is the name of the node, which may be empty.
	Node string
	// Arrivals are the sorted arrival times, relative to any origin.
	Arrivals []time.Duration
}

// Duration returns the time from the first to the last heartbeat.
func (t Trace) Duration() time.Duration {
	if len(t.Arrivals) == 0 {
		return 0
	}
	return t.Arrivals[len(t.Arrivals)-1] - t.Arrivals[0]
}

// Interval returns the median time between two heartbeats of all traces, or 0 if
// no trace has two.
func Interval(traces []Trace) time.Duration {
	var all []time.Duration
	for _, t := range traces {
		for i := 1; i < len(t.Arrivals); i++ {
			all = append(all, t.Arrivals[i]-t.Arrivals[i-1])
		}
	}
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[len(all)/2]
}

// WriteCSV writes traces so that ReadCSV reads them, in the order of arrival.
func WriteCSV(w io.Writer, traces []Trace) error {
	type arrival struct {
		at   time.Duration
		node string
	}
	var all []arrival
	for _, t := range traces {
		for _, at := range t.Arrivals {
			all = append(all, arrival{at, t.Node})
		}
	}
	slices.SortStableFunc(all, func(a, b arrival) int { return cmp.Compare(a.at, b.at) })
	out := csv.NewWriter(w)
	out.Write([]string{"time", "node"}) //nolint:errcheck // Error returns it
	for _, a := range all {
		out.Write([]string{strconv.FormatFloat(a.at.Seconds(), 'f', 6, 64), a.node}) //nolint:errcheck // Error returns it
	}
	out.Flush()
	return out.Error()
}
