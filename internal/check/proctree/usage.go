package proctree

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"
)

const (
	// A run has ten periods. The first four are not compared: a test may kill
	// its long-lived process in two of them, and caches refill in the next two.
	periods, warmUp = 10, 4
	// maxGrowth is how much the mean of the last three periods may exceed that
	// of the three before. Means, unlike peaks, do not depend on which fault
	// meets the top of a sawtooth.
	maxGrowth = 0.10
)

// Usage has samples of the resources that processes use during a long test.
type Usage struct {
	// Resources has a name for each value of a sample.
	Resources []string

	samples []sample
}

type sample struct {
	at     time.Duration
	values []float64
}

// Add records a value for each resource. at counts from the start of the run.
func (u *Usage) Add(at time.Duration, values ...float64) {
	u.samples = append(u.samples, sample{at, values})
}

// Check returns a table with the mean of each resource in each period of a run.
// It fails if a resource has grown, or if a period has no sample.
func (u *Usage) Check(length time.Duration) (table string, err error) {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(w, "until\t%s\t\n", strings.Join(u.Resources, "\t"))
	row := func(name, format string, values []float64) {
		fmt.Fprint(w, name, "\t")
		for _, v := range values {
			fmt.Fprintf(w, format+"\t", v)
		}
		fmt.Fprintln(w)
	}

	period := length / periods
	for i := range time.Duration(periods) {
		end := (i + 1) * period
		means := u.means(i*period, end)
		if means == nil {
			return "", fmt.Errorf("no sample of the resources in period %d of %d", i+1, periods)
		}
		row(end.Round(time.Second).String(), "%.1f", means)
	}

	middle := (warmUp + periods) / 2 * period
	early := u.means(warmUp*period, middle)
	late := u.means(middle, length)
	percents := make([]float64, len(u.Resources))
	for i, name := range u.Resources {
		percents[i] = 100 * (late[i]/early[i] - 1)
		switch {
		case early[i] <= 0:
			err = errors.Join(err, fmt.Errorf("%s is not measured: its mean is %v", name, early[i]))
		case late[i] > early[i]*(1+maxGrowth):
			err = errors.Join(err, fmt.Errorf("%s has grown from %.1f in periods 5 to 7, to %.1f in periods 8 to 10", name, early[i], late[i]))
		}
	}
	row("growth", "%+.1f%%", percents)
	_ = w.Flush() // it writes to memory
	return text.String(), err
}

// means returns the mean of each resource in an interval, or nil without a sample.
func (u *Usage) means(from, to time.Duration) []float64 {
	sums := make([]float64, len(u.Resources))
	count := 0.0
	for _, s := range u.samples {
		if s.at < from || s.at >= to {
			continue
		}
		count++
		for i, v := range s.values {
			sums[i] += v
		}
	}
	if count == 0 {
		return nil
	}
	for i := range sums {
		sums[i] /= count
	}
	return sums
}

// DiskMiB returns the total size of the files under a directory.
func DiskMiB(dir string) float64 {
	var bytes int64
	// The directory is in use, so files may vanish during the walk. Those count as 0.
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() {
			bytes += info.Size()
		}
		return nil
	})
	return float64(bytes) / (1 << 20)
}
