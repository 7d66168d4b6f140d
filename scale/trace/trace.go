// Package trace reads a load over time from CSV or JSON, for applications that
// replay it with [github.com/tenet-go/tenet/scale/simulate].
//
//	demand, err := trace.Read(file, trace.Options{})
//
// It accepts exports of spreadsheets and Grafana, and responses of Prometheus,
// Graphite and CloudWatch. Ambiguous input is an error that names the option
// that resolves it. The input must have one series and at most [MaxSize] bytes.
package trace

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/table"
)

// Point is the load from a time on. An unknown load is NaN.
type Point struct {
	At   time.Time
	Load float64
}

// Trace is a list of points, sorted by time.
type Trace []Point

// Peak returns the highest load.
func (t Trace) Peak() (peak float64) {
	for _, p := range t {
		if p.Load > peak {
			peak = p.Load
		}
	}
	return peak
}

// LooksCumulative reports whether the loads look like a counter instead of a
// rate: at least four of them, which mostly rise and fall only in rare resets.
func (t Trace) LooksCumulative() bool {
	t = slices.DeleteFunc(slices.Clone(t), func(p Point) bool { return math.IsNaN(p.Load) })
	rises, resets := 0, 0
	for i := 1; i < len(t); i++ {
		switch before, load := t[i-1].Load, t[i].Load; {
		case load > before:
			rises++
		case load < before/2:
			resets++
		case load < before:
			return false
		}
	}
	return rises >= 3 && 2*rises >= len(t) && 8*resets <= rises
}

// Options resolve ambiguous input. Errors refer to them by their flags in
// tenet scale simulate.
type Options struct {
	// TimeColumn and LoadColumn are names, or numbers from 1.
	TimeColumn, LoadColumn string
	// TimeFormat is a layout of package time, or the unit of times that are numbers:
	// ns, us, ms, s, m, h or d. Times without a zone are in UTC.
	TimeFormat string
	// Decimal is "." or ",".
	Decimal string
}

// MaxSize is the maximum size of the input, in bytes.
const MaxSize = 64 << 20

// Read reads a trace of at least two points. Rows may be in any order. A load
// that is empty, null, NaN or N/A is unknown. Times are rounded to
// milliseconds.
func Read(r io.Reader, o Options) (Trace, error) {
	if o.Decimal != "" && o.Decimal != "." && o.Decimal != "," {
		return nil, fmt.Errorf(`--decimal %q: expected "." or ","`, o.Decimal)
	}
	limited := &io.LimitedReader{R: r, N: MaxSize + 1}
	t, err := readSheet(limited)
	switch {
	case limited.N == 0:
		return nil, fmt.Errorf("the trace is larger than %d MiB: export it with a longer step", MaxSize>>20)
	case err != nil:
		return nil, err
	case len(t.Sample) == 0:
		return nil, errTooShort
	}
	return t.points(o)
}

var errTooShort = errors.New(`expected at least two rows of a time and a load, such as "2026-03-01 12:00:00,410"`)

func readSheet(r io.Reader) (*sheet, error) {
	in := table.Decode(r)
	start, err := in.Peek(in.Size())
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if start = bytes.TrimSpace(start); len(start) > 0 && (start[0] == '[' || start[0] == '{') {
		return readJSON(in)
	}
	reader, err := table.NewWideReader(in, func(name string) bool { return isTimeName(name) || isLoadName(name) })
	if err != nil {
		return nil, err
	}
	var rows []table.Row
	for row, err := range reader.All() {
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	reader.Sample = rows
	return &sheet{reader, "line"}, nil
}

func (t *sheet) points(o Options) (Trace, error) {
	at, load, err := t.columns(o)
	if err != nil {
		return nil, err
	}
	times, err := t.times(at, o)
	if err != nil {
		return nil, err
	}
	loads, err := t.loads(load, o.Decimal)
	if err != nil {
		return nil, err
	}
	order := make([]int, len(times))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int { return times[i].Compare(times[j]) })
	if err := t.checkLabels(order, at, load); err != nil {
		return nil, err
	}
	var trace Trace
	known := 0
	for k, i := range order {
		if j := order[max(k-1, 0)]; k > 0 && times[i].Equal(times[j]) {
			if math.Float64bits(loads[i]) != math.Float64bits(loads[j]) {
				return nil, t.errorf(i, "another load for the time of %s %d: expected one series, and a time zone if clocks were set back", t.unit, t.Sample[j].Line)
			}
			continue
		}
		if trace = append(trace, Point{times[i], loads[i]}); !math.IsNaN(loads[i]) {
			known++
		}
	}
	if known < 2 {
		return nil, errTooShort
	}
	return trace, nil
}
