package group

import (
	"fmt"
	"io"
	"slices"
	"time"
)

// Row has the sums of several runs of one detector.
type Row struct {
	Members, Runs              int
	Detection                  Detection
	Mistakes, Stalled, Reports int
	Messages, Bytes            int
	// Watched is how long members ran, together.
	Watched time.Duration
}

// Add adds a run.
func (r *Row) Add(record *Record) {
	d, s := record.Detection(), record.script
	r.Members, r.Runs = s.Members, r.Runs+1
	r.Detection.First, r.Detection.Half, r.Detection.All = append(r.Detection.First, d.First...), append(r.Detection.Half, d.Half...), append(r.Detection.All, d.All...)
	r.Detection.Missed += d.Missed
	r.Mistakes += record.Mistakes
	r.Stalled += record.Stalled
	r.Reports += record.Reports
	r.Messages += record.Messages
	r.Bytes += record.Bytes
	r.Watched += time.Duration(s.Members) * (s.End() - s.Quiet)
	for _, c := range record.faults.Crashes {
		r.Watched -= s.End() - c.At
	}
}

// Header writes the head of a table of rows.
func Header(w io.Writer) {
	fmt.Fprint(w, "| network | members | detector | runs | half know, s | all know, s | slowest | missed | wrong deaths | accepted by | stalled deaths | messages | bytes |\n"+
		"|---|---|---|---|---|---|---|---|---|---|---|---|---|\n")
}

// Write writes a row: medians of the times from a crash, the longest time until all
// knew, how many crashes some did not learn of before the next one, mistakes an hour
// of a member, and what a member sends in a second.
func (r *Row) Write(w io.Writer, network, name string) {
	believed := "-"
	if n := r.Mistakes + r.Stalled; n > 0 {
		believed = fmt.Sprintf("%.1f", float64(r.Reports)/float64(n))
	}
	messages, bytes := r.Traffic()
	fmt.Fprintf(w, "| %s | %d | %s | %d | %.1f | %.1f | %.1f | %d of %d | %s | %s | %s | %.1f | %.0f |\n", network, r.Members, name, r.Runs,
		quantile(r.Detection.Half, 0.5), quantile(r.Detection.All, 0.5), quantile(r.Detection.All, 1),
		r.Detection.Missed, len(r.Detection.All),
		r.rate(r.Mistakes), believed, r.rate(r.Stalled), messages, bytes)
}

// Traffic returns how many messages and bytes a member sends in a second.
func (r *Row) Traffic() (messages, bytes float64) {
	return float64(r.Messages) / r.Watched.Seconds(), float64(r.Bytes) / r.Watched.Seconds()
}

// Spreading returns how many seconds after a crash the first member knows, and how
// many more pass until all know: medians.
func (r *Row) Spreading() (first, more float64) {
	var later []time.Duration
	for i, all := range r.Detection.All {
		later = append(later, all-r.Detection.First[i])
	}
	return quantile(r.Detection.First, 0.5), quantile(later, 0.5)
}

// rate returns how often something happened in an hour of a member.
func (r *Row) rate(n int) string {
	if n == 0 {
		return "0"
	}
	return fmt.Sprintf("%.2g", float64(n)/r.Watched.Hours())
}

// quantile returns seconds.
func quantile(times []time.Duration, q float64) float64 {
	if len(times) == 0 {
		return 0
	}
	sorted := slices.Sorted(slices.Values(times))
	return sorted[int(q*float64(len(sorted)-1)+0.5)].Seconds()
}
